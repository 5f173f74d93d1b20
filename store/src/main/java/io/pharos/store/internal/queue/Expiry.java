package io.pharos.store.internal.queue;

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

    /** Adds a source of {@link #waiting}. It must not block. */
    void keepWaiting(Supplier<Map<QueueKey, Long>> firstOffsets);

    /** For queues whose messages wait for their delivery, the first such offset. Only a full disk deletes those messages. */
    Map<QueueKey, Long> waiting();
}
