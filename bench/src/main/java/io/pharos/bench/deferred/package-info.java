/** The benchmark of timers, transactions and filters. */
@NullMarked
package io.pharos.bench.deferred;

import org.jspecify.annotations.NullMarked;
