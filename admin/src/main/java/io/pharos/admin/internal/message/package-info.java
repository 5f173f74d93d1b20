/** Reads, finds and resends stored messages. */
@NullMarked
package io.pharos.admin.internal.message;

import org.jspecify.annotations.NullMarked;
