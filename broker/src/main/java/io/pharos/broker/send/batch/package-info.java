/**
 * The feature of batch topics.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>A body that is compressed singly is stored alone.
 *   <li>The broker packs a batch again, with the producer's method, if it drops a duplicate or changes a message's
 *       properties. It stores a batch of more than 4 MiB as several records.
 *   <li>The broker decompresses for the Java client too if a filter selects within a batch, the group has a limit on
 *       messages, or a batch exceeds half of the queue's share of {@code prefetchBytes}. It caches decompressed batches
 *       in 1/32 of its heap.
 * </ul>
 */
@NullMarked
package io.pharos.broker.send.batch;

import org.jspecify.annotations.NullMarked;
