/** The benchmark of deduplication and the JUnit extension. */
@NullMarked
package io.pharos.bench.developer;

import org.jspecify.annotations.NullMarked;
