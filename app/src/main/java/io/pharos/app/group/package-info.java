/** The {@code group} command. */
@NullMarked
package io.pharos.app.group;

import org.jspecify.annotations.NullMarked;
