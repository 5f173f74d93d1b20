/** The benchmark of the command line. */
@NullMarked
package io.pharos.bench.cli;

import org.jspecify.annotations.NullMarked;
