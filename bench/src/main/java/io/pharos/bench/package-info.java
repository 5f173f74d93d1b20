/** The benchmarks of {@code docs/benchmarks.md}, with a package for each. */
@NullMarked
package io.pharos.bench;

import org.jspecify.annotations.NullMarked;
