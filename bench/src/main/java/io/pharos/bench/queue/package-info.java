/**
 * The benchmark of work queues.
 *
 * <p>With a flush, the peer is a quorum queue of RabbitMQ 4.2, whose workers have a prefetch of 250. AMQP does not
 * confirm their acknowledgements.
 *
 * <p>Valkey's workers call {@code XREADGROUP} for 32 entries, and wait for one {@code XACK} of all of them.
 *
 * <p>In the workloads that send, 32 threads share a producer, and each waits for its confirmation. Kafka has
 * {@code linger.ms=0}, and RabbitMQ a channel for each thread.
 */
@NullMarked
package io.pharos.bench.queue;

import org.jspecify.annotations.NullMarked;
