/** Starts and stops the web console. */
@NullMarked
package io.pharos.console.internal;

import org.jspecify.annotations.NullMarked;
