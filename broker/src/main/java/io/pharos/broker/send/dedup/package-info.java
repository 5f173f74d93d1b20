/**
 * Deduplication: a message is stored once per id within its topic's window.
 *
 * <p>Deduplication is derived from the log. A send to a topic with a window marks its record ({@code Origin.DEDUP}),
 * and each replica adds confirmed marked records to its own {@code IdIndex}. Until then the master holds a claim on the
 * id, for which a repeat waits. The index has only hashes and offsets, so {@code Deduplicator} compares each candidate
 * with its record. That also makes the entries of truncated records harmless.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>After a broker restart, or 10,000 later decisions, a rollback frees its idempotency key only with
 *       {@code messageIndexEnable}.
 *   <li>If a forced election has lost the first message, its repeat is stored.
 *   <li>A received message that a consumer of Apache RocketMQ's remoting client sends again is stored. A message that
 *       is forwarded to another topic twice, unchanged and with an idempotency key, is stored there once.
 * </ul>
 */
@NullMarked
package io.pharos.broker.send.dedup;

import org.jspecify.annotations.NullMarked;
