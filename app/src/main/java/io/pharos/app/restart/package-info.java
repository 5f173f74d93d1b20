/** The commands that restart and replace servers. */
@NullMarked
package io.pharos.app.restart;

import org.jspecify.annotations.NullMarked;
