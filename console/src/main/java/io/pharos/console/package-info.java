/** Starts and stops the web console. */
@NullMarked
package io.pharos.console;

import org.jspecify.annotations.NullMarked;
