/**
 * The benchmark of the Java client.
 *
 * <p>Apache's Java client 5.5.0 sends JSON events to Pharos in batches of 100 from four threads, and pulls 32 at a
 * time. On a batch topic, the broker compresses and unpacks the batches for it.
 *
 * <p>Run {@code ./bench/run client --works catch_up --rounds 3 --warm-up 2 --messages 1600000 --seconds 2}.
 *
 * <p>A producer sends 5,000 messages/s while a consumer reads a backlog at full speed. Except in the last case, the
 * consumer has its own JVM at the lowest priority, in place of another machine.
 */
@NullMarked
package io.pharos.bench.client;

import org.jspecify.annotations.NullMarked;
