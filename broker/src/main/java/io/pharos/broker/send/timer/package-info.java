/**
 * Timed messages: their storage on disk, delivery and recall.
 *
 * <p>{@code TimerQueue} is a log-structured merge tree ordered by due time: an 8 MiB buffer, immutable sorted runs, and
 * tombstones for recalls. A snapshot lists the runs and their read positions, so a restart reads one block of each.
 * {@code NameIndex} is a second such tree, ordered by the hash of each name.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>If its topic has lost queues meanwhile, a delayed, timed or transactional message arrives in the queue whose id
 *       is its own modulo their number.
 *   <li>While a drain moves a named timer, its cancellation fails until it has moved, or for a minute after the
 *       handover. If a drain or {@code mirror recover} brings a timer whose name is already pending, the one with the
 *       later born time stays.
 *   <li>The copy of a recalled message, or of one whose topic was deleted, may stay on disk until its time.
 *   <li>A message with {@code TIMER_DEL_UNIQKEY} is never delivered itself. Unlike in Apache RocketMQ, it does not
 *       cancel a message that is sent after it.
 * </ul>
 */
@NullMarked
package io.pharos.broker.send.timer;

import org.jspecify.annotations.NullMarked;
