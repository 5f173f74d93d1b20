/** Consumer groups: members, lag and offset resets. */
@NullMarked
package io.pharos.admin.internal.group;

import org.jspecify.annotations.NullMarked;
