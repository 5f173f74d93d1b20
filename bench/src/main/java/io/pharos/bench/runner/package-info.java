/** The options, warm-up, turns and recording that all benchmarks share. */
@NullMarked
package io.pharos.bench.runner;

import org.jspecify.annotations.NullMarked;
