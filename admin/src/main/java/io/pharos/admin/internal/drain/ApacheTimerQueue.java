package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.message.Resender;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The pending timers of an Apache RocketMQ 5 broker. No request lists them, so this reads its timer queue once. */
final class ApacheTimerQueue {
    static final String RECALL = "TIMER_DEL_UNIQKEY";

    private static final int MAX_BATCHES_PER_CHECK = 2_000;

    /** Covers the wheel's precision and the rounding of {@code timerReadBehind}. */
    private static final long MARGIN_MILLIS = 2_000;

    private final BrokerClient broker;
    private final Map<Timer, List<Entry>> pending = new HashMap<>();
    private final Set<Timer> recalled = new HashSet<>();
    private long scannedTo;

    /** What a recall names. A producer that reuses a message object stores several messages under one. */
    record Timer(String uniqueKey, long dueMillis) {}

    /** The broker stores a distant timer again every two days; the fingerprint stays. */
    private record Entry(long fingerprint, long queueOffset) {}

    ApacheTimerQueue(BrokerClient broker) {
        this.broker = broker;
    }

    /** Reads on, and returns how many entries of the queue are left for the next call. */
    long scan(BrokerSnapshot snapshot) {
        long end = snapshot.maxOffset(BrokerSnapshot.TIMER_TOPIC, 0);
        long deliveredBefore = deliveredBefore(snapshot) - MARGIN_MILLIS;
        pending.keySet().removeIf(timer -> timer.dueMillis < deliveredBefore);
        recalled.removeIf(timer -> timer.dueMillis < deliveredBefore);
        QueueCursor cursor = new QueueCursor(broker, BrokerSnapshot.TIMER_TOPIC, 0, scannedTo, end);
        for (int batch = 0; batch < MAX_BATCHES_PER_CHECK && cursor.hasNext(); batch++) {
            cursor.next().forEach(record -> add(record, deliveredBefore));
            scannedTo = cursor.offset();
        }
        return Math.max(0, end - scannedTo);
    }

    /** A broker without a running timer wheel has delivered nothing since it started. */
    private static long deliveredBefore(BrokerSnapshot snapshot) {
        BrokerRuntime runtime = snapshot.runtime();
        return !runtime.isPharos() && snapshot.config().isTrue("timerWheelEnable")
                ? runtime.nowMillis() - runtime.stats().number("timerReadBehind") * 1000
                : runtime.bootMillis();
    }

    private void add(MessageRecord record, long deliveredBefore) {
        Map<String, String> properties = MessageProperties.parse(record.properties());
        long due = AdminClient.decode(broker.name(), properties.getOrDefault("TIMER_OUT_MS", "0"), Long::parseLong);
        String recall = properties.get(RECALL);
        // The key of a recall may be prefixed with "topic+".
        Timer timer = new Timer(
                recall != null
                        ? recall.substring(recall.indexOf('+') + 1)
                        : properties.getOrDefault(MessageProperties.UNIQUE_KEY, ""),
                due);
        if (due < deliveredBefore || recalled.contains(timer)) {
            return;
        }
        if (recall != null) {
            forget(timer);
            return;
        }
        long fingerprint = record.bornMillis() << Integer.SIZE
                | Integer.toUnsignedLong(Objects.hash(record.body(), properties.get(MessageProperties.REAL_TOPIC)));
        List<Entry> entries = pending.computeIfAbsent(timer, first -> new ArrayList<>(1));
        if (properties.containsKey("TIMER_ROLL_TIMES")) {
            entries.stream()
                    .filter(entry -> entry.fingerprint == fingerprint)
                    .findFirst()
                    .ifPresent(entries::remove);
        }
        entries.add(new Entry(fingerprint, record.queueOffset()));
    }

    long count() {
        return pending.values().stream().mapToLong(List::size).sum();
    }

    /** The timers that are due after a time and that a recall can name. */
    List<Timer> dueAfter(long millis) {
        return pending.keySet().stream()
                .filter(timer -> timer.dueMillis > millis && !timer.uniqueKey.isEmpty())
                .toList();
    }

    /** The messages of a pending timer. Thread-safe while nothing is scanned or forgotten. */
    List<MessageRecord> read(Timer timer) {
        List<MessageRecord> records = new ArrayList<>();
        for (Entry entry : Objects.requireNonNull(pending.get(timer))) {
            long offset = entry.queueOffset;
            records.add(new QueueCursor(broker, BrokerSnapshot.TIMER_TOPIC, 0, offset, offset + 1)
                    .next().stream()
                            .filter(record -> record.queueOffset() == offset)
                            .findFirst()
                            .orElseThrow(() -> AdminException.rejected(
                                    "retention has deleted the timed message " + Quoted.bounded(timer.uniqueKey))));
        }
        return records;
    }

    /** Stores a recall in the form that the broker's version matches. It needs no {@code recallMessageEnable}. */
    void recall(Timer timer, String topic, KeyValues config) {
        boolean namesTopic = config.values().containsKey("appendTopicForTimerDeleteKey")
                ? config.isTrue("appendTopicForTimerDeleteKey")
                : config.values().containsKey("recallMessageEnable");
        // The broker rounds a time down to the previous tick.
        Resender.sendMarker(
                broker,
                topic,
                Map.of(
                        RECALL,
                        (namesTopic ? topic + "+" : "") + timer.uniqueKey,
                        MessageProperties.TIMER_DELIVER_MILLIS,
                        Long.toString(timer.dueMillis + 1)));
    }

    /** The timer was recalled. */
    void forget(Timer timer) {
        pending.remove(timer);
        recalled.add(timer);
    }
}
