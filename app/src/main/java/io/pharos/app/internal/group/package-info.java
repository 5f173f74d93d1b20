/** The {@code group} command. */
@NullMarked
package io.pharos.app.internal.group;

import org.jspecify.annotations.NullMarked;
