/** The commands that restart and replace servers. */
@NullMarked
package io.pharos.app.internal.restart;

import org.jspecify.annotations.NullMarked;
