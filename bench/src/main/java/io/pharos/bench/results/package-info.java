/** Stored figures, and the tables that are generated from them. */
@NullMarked
package io.pharos.bench.results;

import org.jspecify.annotations.NullMarked;
