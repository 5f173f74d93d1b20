/** The benchmark of work queues. */
@NullMarked
package io.pharos.bench.queue;

import org.jspecify.annotations.NullMarked;
