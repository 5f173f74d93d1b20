/** Users and their rights, on all broker groups. */
@NullMarked
package io.pharos.admin.internal.access;

import org.jspecify.annotations.NullMarked;
