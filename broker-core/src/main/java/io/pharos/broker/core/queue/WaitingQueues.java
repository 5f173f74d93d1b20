package io.pharos.broker.core.queue;

import io.pharos.store.ArrivalListener;
import io.pharos.store.Found;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** A view of the queues in which a group's read can stop before the end, and continue later. Thread-safe. */
public abstract class WaitingQueues implements QueueSource {
    protected final QueueSource stored;

    /** The end of the queue of each read that waits. */
    private final Map<Wait, Long> waits = new ConcurrentHashMap<>();

    private record Wait(String group, String topic, int queueId, long offset) {}

    protected WaitingQueues(QueueSource stored) {
        this.stored = stored;
    }

    /** Ends a result at an offset, before which all its messages are. To a reader that cannot advance, the queue seems to end there. */
    protected final ReadResult stopAt(long offset, String group, QueueRead read, ReadResult result) {
        noteWait(group, read.topic(), read.queueId(), offset, result.max());
        noteWait(group, read.topic(), read.queueId(), ANY_OFFSET, result.max());
        return new ReadResult(
                offset == read.offset() ? Found.Status.OFFSET_OVERFLOW_ONE : result.status(),
                offset,
                result.min(),
                result.max(),
                result.buffers(),
                result.messages(),
                result.bytes(),
                result.onRelease());
    }

    protected final void noteWait(String group, String topic, int queueId, long offset, long end) {
        waits.put(new Wait(group, topic, queueId, offset), end);
    }

    @Override
    public final boolean isWaiting(String group, String topic, int queueId, long offset) {
        return (!waits.isEmpty() && waits.containsKey(new Wait(group, topic, queueId, offset)))
                || stored.isWaiting(group, topic, queueId, offset);
    }

    /** Lets the reads that wait try again. */
    public final void wakeWaiting(ArrivalListener polls) {
        Map.copyOf(waits).forEach((wait, end) -> {
            waits.remove(wait);
            polls.arrived(wait.topic, wait.queueId, end);
        });
    }

    @Override
    public long minOffset(String topic, int queueId) throws IOException {
        return stored.minOffset(topic, queueId);
    }

    @Override
    public long maxOffset(String topic, int queueId) throws IOException {
        return stored.maxOffset(topic, queueId);
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return stored.isUnopened(topic, queueId);
    }

    @Override
    public OptionalLong tagsCode(String topic, int queueId, long offset) {
        return stored.tagsCode(topic, queueId, offset);
    }

    @Override
    public long expiryMillis(long wallMillis) {
        return stored.expiryMillis(wallMillis);
    }

    @Override
    public boolean mayExpire(String topic) {
        return stored.mayExpire(topic);
    }
}
