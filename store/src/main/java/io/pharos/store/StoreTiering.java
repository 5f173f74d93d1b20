package io.pharos.store;

import io.pharos.store.log.CommitLog;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import io.pharos.store.tier.LocalTier;
import io.pharos.store.tier.TierReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The {@link LocalTier} of a {@link MessageStore}. */
record StoreTiering(CommitLog log, Queues queues, QueueReader reader, Retention retention) implements LocalTier {
    @Override
    public void attach(TierReader tier, LongSupplier uploadedTo, long localBytes) {
        reader.attach(new TierReads(tier));
        retention.tier(uploadedTo, localBytes);
    }

    @Override
    public void keepLocal(LongSupplier millis) {
        retention.keepLocal(millis);
    }

    @Override
    public void reportCorrupt(long logOffset) throws IOException {
        boolean unused = reader.corruptRecords().report(logOffset);
    }

    @Override
    public long localMin(QueueKey name) throws IOException {
        ConsumeQueue queue = queues.find(name.topic(), name.queueId());
        return queue == null ? 0 : queue.min(log.start());
    }

    @Override
    public long queueStart(QueueKey queue) {
        return queues.startOf(queue);
    }

    @Override
    public void resumeQueue(QueueKey queue, long offset) throws IOException {
        queues.resumeAt(queue, offset);
        queues.findOrCreate(queue.topic(), queue.queueId()).start();
    }

    @Override
    public Map<String, Map<Integer, Long>> queueEndsAt(long logOffset) throws IOException {
        Map<String, Map<Integer, Long>> ends = new HashMap<>();
        for (QueueKey name : queues.names()) {
            ConsumeQueue queue = queues.find(name.topic(), name.queueId());
            long end = queue == null ? 0 : queue.endBefore(logOffset);
            if (end > 0) {
                ends.computeIfAbsent(name.topic(), topic -> new HashMap<>()).put(name.queueId(), end);
            }
            queues.trim();
        }
        return ends;
    }
}
