package io.pharos.broker.storage.takeover;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.internal.migration.MigrationStatus.Pops;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Finds, in a slave's copy of the log, the popped messages that an Apache RocketMQ master has not finished. The
 * master's consumer offsets have already passed them. A checkpoint in the timer topic starts a delivery. An
 * acknowledgement there ends it, and so does the revival of the checkpoint, which stores a retry. Each scan continues
 * the last. Not thread-safe.
 */
public final class UnacknowledgedPops {
    /** Bounds the memory. */
    private static final int MAX_TRACKED = 100_000;

    private static final int RECORDS_PER_STEP = 4_096;

    private final MessageStore store;
    private final Map<String, Delivery> deliveries = new HashMap<>();
    private final Map<ReviveQueue, Long> reviveOffsets = new HashMap<>();
    private long timerOffset;

    /** The due time distinguishes a checkpoint from the copy that the master stores when a revival fails. */
    private record Delivery(String subscription, long popMillis, String due) {}

    private record ReviveQueue(String topic, int queueId) {}

    public UnacknowledgedPops(MessageStore store) {
        this.store = store;
    }

    /**
     * Reads on, and returns whether the result is complete. Too many messages also end the scan.
     *
     * @param offsets the master's, from before the slave caught up
     */
    public boolean scan(ConsumerOffsets offsets, BooleanSupplier hasTime) throws IOException {
        if (deliveries.size() >= MAX_TRACKED) {
            deliveries.clear();
            reviveOffsets.clear();
            timerOffset = 0;
        }
        long end = store.logEnd();
        QueueScan timers = new QueueScan(store, TimerFormat.APACHE_TOPIC, timerOffset);
        long scannedTo = 0;
        while (scannedTo < end && deliveries.size() < MAX_TRACKED) {
            if (scannedTo > 0 && !hasTime.getAsBoolean()) {
                return false;
            }
            scannedTo = scanTimers(timers, end);
            scanRevivals(offsets, scannedTo);
        }
        return true;
    }

    /** Returns the log offset before which all timers have been read. */
    private long scanTimers(QueueScan timers, long end) throws IOException {
        long scannedTo = end;
        for (int i = 0; i < RECORDS_PER_STEP; i++) {
            MessageRecord record = timers.next();
            if (record == null) {
                return end;
            }
            timerOffset = record.queueOffset() + 1;
            scannedTo = record.physicalOffset();
            // The master appends a distant timer again every two days, perhaps after the acknowledgement.
            if (property(record, MessageProperties.REAL_TOPIC).startsWith(PopRecord.REVIVE_PREFIX)
                    && property(record, "TIMER_ROLL_TIMES").isEmpty()) {
                observe(record);
            }
        }
        return scannedTo;
    }

    private void observe(MessageRecord record) {
        PopRecord pop = PopRecord.decode(record.body());
        if (PopRecord.isCheckpoint(record)) {
            Delivery delivery = delivery(pop, record);
            pop.delivered().forEach(key -> deliveries.put(key, delivery));
        } else {
            pop.acknowledged().forEach(deliveries::remove);
        }
    }

    private void scanRevivals(ConsumerOffsets offsets, long before) throws IOException {
        String suffix = "@" + PopRecord.REVIVE_GROUP;
        for (var entry : offsets.offsets().entrySet()) {
            String name = entry.getKey();
            if (name.startsWith(PopRecord.REVIVE_PREFIX) && name.endsWith(suffix)) {
                String topic = name.substring(0, name.length() - suffix.length());
                for (Map.Entry<Integer, Long> queue : entry.getValue().entrySet()) {
                    scanRevivals(new ReviveQueue(topic, queue.getKey()), queue.getValue(), before);
                }
            }
        }
    }

    private void scanRevivals(ReviveQueue queue, long lastRevived, long before) throws IOException {
        QueueScan scan = new QueueScan(store, queue.topic, queue.queueId, reviveOffsets.getOrDefault(queue, 0L));
        MessageRecord record = scan.next();
        for (; record != null && record.queueOffset() <= lastRevived; record = scan.next()) {
            if (record.physicalOffset() >= before) {
                return;
            }
            reviveOffsets.put(queue, record.queueOffset() + 1);
            if (PopRecord.isCheckpoint(record) && !deliveries.isEmpty()) {
                PopRecord pop = PopRecord.decode(record.body());
                Delivery delivery = delivery(pop, record);
                pop.delivered().forEach(key -> deliveries.remove(key, delivery));
            }
        }
    }

    private static Delivery delivery(PopRecord pop, MessageRecord record) {
        return new Delivery(pop.topicAndGroup(), pop.popMillis(), property(record, MessageProperties.TIMER_DUE));
    }

    private static String property(MessageRecord record, String name) {
        return Objects.requireNonNullElse(MessageProperties.get(record.properties(), name), "");
    }

    /** The result of the scans so far. */
    public List<Pops> bySubscription() {
        Map<String, Pops> all = new TreeMap<>();
        for (Delivery delivery : deliveries.values()) {
            all.merge(
                    delivery.subscription,
                    new Pops(delivery.subscription, 1, delivery.popMillis),
                    (sum, one) -> new Pops(
                            sum.subscription(),
                            sum.count() + 1,
                            Math.min(sum.oldestPopMillis(), one.oldestPopMillis())));
        }
        return List.copyOf(all.values());
    }
}
