/**
 * The benchmark of timers, transactions and filters.
 *
 * <p>Run {@code ./bench/run deferred --works filter,timers,transactions --pending 200000 --warm-up 12 --seconds 3}.
 *
 * <p>Bodies have 256 bytes, and flush is asynchronous.
 *
 * <ul>
 *   <li>For transactions, 16 producers each send a half message and commit it one-way. Time counts until all are
 *       readable.
 *   <li>For the filter, one consumer repeatedly reads 100,000 messages, of which 1% match.
 *   <li>About 200,000 timers are pending. Each second 5,000 arrive, and 5,000 become due for one long-polling consumer.
 * </ul>
 *
 * <p>Apache RocketMQ rounds due times to a second by default, which shows as lateness.
 */
@NullMarked
package io.pharos.bench.deferred;

import org.jspecify.annotations.NullMarked;
