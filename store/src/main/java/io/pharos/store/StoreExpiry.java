package io.pharos.store;

import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.Expiry;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** The {@link Expiry} of a {@link MessageStore}. */
record StoreExpiry(Queues queues, QueueReader reader, Retention retention) implements Expiry {
    @Override
    public void holdClockJumps(Duration hold) {
        retention.time.holdJumps(hold);
    }

    @Override
    public long clockJumpMillis() {
        return retention.time.jumpMillis();
    }

    @Override
    public Cutoff cutoff(long retentionMillis) {
        return retention.time.cutoff(retentionMillis);
    }

    @Override
    public long firstUnexpired(QueueKey name, Cutoff cutoff) throws IOException {
        ConsumeQueue queue = queues.find(name.topic(), name.queueId());
        queues.trim();
        return queue == null ? 0 : reader.firstUnexpired(queue, cutoff);
    }

    @Override
    public long lastSegmentStart() {
        return retention.lastSegmentStart();
    }

    @Override
    public long soonDeletedForSpace() {
        return retention.soonDeletedForSpace();
    }

    @Override
    public void keepWaiting(Supplier<Map<QueueKey, Long>> firstOffsets) {
        retention.waiting.add(firstOffsets);
    }

    @Override
    public Map<QueueKey, Long> waiting() {
        return retention.waiting.firstOffsets();
    }
}
