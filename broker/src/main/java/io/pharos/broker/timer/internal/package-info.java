/**
 * Timed messages: their storage on disk, delivery and recall.
 *
 * <p>{@code TimerQueue} is a log-structured merge tree ordered by due time: an 8 MiB buffer, immutable sorted runs, and
 * tombstones for recalls. A snapshot lists the runs and their read positions, so a restart reads one block of each.
 * {@code NameIndex} is a second such tree, ordered by the hash of each name.
 */
@NullMarked
package io.pharos.broker.timer.internal;

import org.jspecify.annotations.NullMarked;
