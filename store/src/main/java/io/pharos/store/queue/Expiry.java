package io.pharos.store.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** The one place that decides whether messages are old enough to expire, in either tier. Thread-safe. */
public interface Expiry {
    /** Sets how long a jump of the wall clock must last before it counts. Zero, the default, trusts the wall clock. */
    void holdClockJumps(Duration hold);

    /** How far the wall clock is ahead of the time that retention uses, while a jump is on hold; negative if it is behind. */
    long clockJumpMillis();

    /** What is older than a retention now. May wait for the local disk. */
    Cutoff cutoff(long retentionMillis);

    /** The offset of a queue's first message that has not expired. May read from both tiers. */
    long firstUnexpired(QueueKey queue, Cutoff cutoff) throws IOException;

    /** The log offset of the last segment, which is never deleted. */
    long lastSegmentStart();

    /** The log offset before which unexpired messages are deleted next, while the disk is nearly full enough for that; otherwise 0. */
    long soonDeletedForSpace();

    /** Adds a source of {@link #waiting}. It must not block. */
    void keepWaiting(Supplier<Map<QueueKey, Long>> firstOffsets);

    /** For queues whose messages wait for their delivery, the first such offset. Only a full disk deletes those messages. */
    Map<QueueKey, Long> waiting();
}
