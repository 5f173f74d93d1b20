/** Brings a broker group that joins or returns up to date with the others. */
@NullMarked
package io.pharos.admin.internal.catchup;

import org.jspecify.annotations.NullMarked;
