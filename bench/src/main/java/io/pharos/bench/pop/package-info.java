/** The benchmark of pop, gRPC and lite topics. */
@NullMarked
package io.pharos.bench.pop;

import org.jspecify.annotations.NullMarked;
