/** The systems that several benchmarks measure. */
@NullMarked
package io.pharos.bench.subject;

import org.jspecify.annotations.NullMarked;
