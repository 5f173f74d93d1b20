/** The benchmark of tiered storage. */
@NullMarked
package io.pharos.bench.tier;

import org.jspecify.annotations.NullMarked;
