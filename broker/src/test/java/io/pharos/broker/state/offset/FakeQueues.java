package io.pharos.broker.state.offset;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Queues that have only offsets. The store time of a message is ten times its offset, in milliseconds. */
public final class FakeQueues implements QueueLookup {
    private final Map<String, long[]> ends = new ConcurrentHashMap<>();
    private final Set<String> unopened = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> starts = new ConcurrentHashMap<>();
    private volatile boolean unreadable;

    /** Creates a queue or changes its offset range. */
    public FakeQueues queue(String topic, int queueId, long min, long max) {
        ends.put(topic + "/" + queueId, new long[] {min, max});
        return this;
    }

    /** Simulates a restart, after which no queue is open. */
    public void restart() {
        unopened.addAll(ends.keySet());
        ends.forEach((name, queue) -> starts.put(name, queue[1]));
    }

    /** Makes all reads fail. */
    public void breakDown() {
        unreadable = true;
    }

    /** The number of queues. */
    public int count() {
        return ends.size();
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return unopened.contains(topic + "/" + queueId);
    }

    @Override
    public long minOffset(String topic, int queueId) {
        return of(topic, queueId)[0];
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        return of(topic, queueId)[1];
    }

    @Override
    public long endAtStart(String topic, int queueId) {
        return starts.getOrDefault(topic + "/" + queueId, maxOffset(topic, queueId));
    }

    @Override
    public boolean exists(String topic, int queueId) {
        return ends.containsKey(topic + "/" + queueId);
    }

    @Override
    public long offsetByTime(String topic, int queueId, long millis, boolean lower) {
        long offset = lower ? -Math.floorDiv(-millis, 10L) : Math.floorDiv(millis, 10L);
        return Math.max(minOffset(topic, queueId), Math.min(maxOffset(topic, queueId), offset));
    }

    @Override
    public long storeTime(String topic, int queueId, long offset) {
        return offset >= minOffset(topic, queueId) && offset < maxOffset(topic, queueId) ? offset * 10 : -1;
    }

    @Override
    public long earliestTime(String topic, int queueId) {
        return storeTime(topic, queueId, minOffset(topic, queueId));
    }

    @Override
    public boolean isInMemory(String topic, int queueId, long offset) {
        return storeTime(topic, queueId, offset) >= 0;
    }

    private long[] of(String topic, int queueId) {
        if (unreadable) {
            throw new UncheckedIOException(new IOException("bad sector"));
        }
        unopened.remove(topic + "/" + queueId);
        return ends.getOrDefault(topic + "/" + queueId, new long[2]);
    }
}
