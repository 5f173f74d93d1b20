/**
 * Latency and the highest sustained rate, with the workloads of the OpenMessaging Benchmark: messages of 1 KiB, 16 queues,
 * one producer and one listener.
 *
 * <p>The producer and the listener are processes of their own, each with a heap of 1 GiB and the JVM's default collector. The
 * producer sends on a fixed schedule. Each latency counts from the time at which its message should have been sent, so a
 * stall counts for every message that it has delayed. The processes share Linux's monotonic clock. A turn fails unless the
 * listener receives every message.
 *
 * <p>For the highest rate, the producer sends without a schedule, but never gets more than 20,000 messages ahead of the
 * listener.
 */
@NullMarked
package io.pharos.bench.steady;

import org.jspecify.annotations.NullMarked;
