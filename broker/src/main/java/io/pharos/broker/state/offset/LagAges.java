package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.route.TopicConfig;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The ages of the messages that groups are owed. Thread-safe; may read from disk. */
public record LagAges(QueueLookup storeQueues, LongSupplier oldestLocalMillis, Clock clock) {
    private static final long OPEN_QUEUES_NANOS = Duration.ofSeconds(2).toNanos();

    /** Whether a pass over all groups may measure a topic. After a start, each pass opens queues for a limited time. */
    public boolean mayMeasure(TopicConfig topic, long passBeganNanos) {
        return IntStream.range(0, topic.readQueues())
                        .noneMatch(queueId -> storeQueues.isUnopened(topic.name(), queueId))
                || clock.monotonicNanos() - passBeganNanos < OPEN_QUEUES_NANOS;
    }

    /** -1 if nothing is owed. Does not use tiered storage. */
    public long oldestMillis(List<GetGroupLag.Queue> queues) {
        long[] oldest = {-1};
        RemoteWaits.run(
                RemoteWaits.never(0),
                () -> queues.stream()
                        .filter(at -> at.state() == GetGroupLag.State.OWED && at.unconsumed() > 0)
                        .forEach(at -> oldest[0] = Math.max(oldest[0], ageMillis(at, at.first()))));
        return oldest[0];
    }

    long ageMillis(GetGroupLag.Queue at, long offset) {
        long stored = storeMillis(at, offset);
        return stored > 0 ? Math.max(0, clock.wallMillis() - stored) : 0;
    }

    /** When a message was stored; 0 at the queue's end. */
    public long storeMillis(GetGroupLag.Queue at, long offset) {
        long stored;
        try {
            stored = offset < at.max() ? storeQueues.storeTime(at.topic(), at.queueId(), offset) : 0;
        } catch (UncheckedIOException unreadable) {
            // The lag in messages is still known.
            stored = -1;
        }
        // A message in tiered storage is at least as old as the local log.
        return stored < 0 ? oldestLocalMillis.getAsLong() : stored;
    }
}
