/** The benchmark of the console. */
@NullMarked
package io.pharos.bench.console;

import org.jspecify.annotations.NullMarked;
