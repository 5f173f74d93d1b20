package io.pharos.broker.storage.takeover;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.offline.OfflineStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Counts the popped messages that Apache RocketMQ has not finished. Each scan starts at its saved progress. Source: its
 * {@code PopReviveService}.
 */
final class PendingMessages {
    /** Bounds the memory and the duration of the check. */
    private static final int MAX_TRACKED = 200_000;

    private final OfflineStore store;
    private final ApacheTables tables;
    private final Findings findings;

    /** The name to report for each message. */
    private final Map<Id, String> started = new HashMap<>();

    private final Set<Id> finished = new HashSet<>();

    private record Id(Findings.Kind kind, String key) {}

    PendingMessages(OfflineStore store, ApacheTables tables, Findings findings) {
        this.store = store;
        this.tables = tables;
        this.findings = findings;
    }

    void count(long timerSlotMillis) throws IOException {
        scanTimers(new ApacheTimers(store.root(), timerSlotMillis));
        for (String topic : store.topics(PopRecord.REVIVE_PREFIX)) {
            Map<Integer, Long> revived = tables.offsets(topic, PopRecord.REVIVE_GROUP);
            store.scan(topic, queueId -> revived.getOrDefault(queueId, -1L) + 1, this::visitPop);
        }
        started.forEach((id, name) -> {
            if (!finished.contains(id)) {
                findings.add(id.kind, name);
            }
        });
        if (!hasCapacity()) {
            findings.add(Findings.Kind.UNCHECKED, "pending messages after the first " + MAX_TRACKED);
        }
    }

    private boolean hasCapacity() {
        return started.size() + finished.size() < MAX_TRACKED;
    }

    /** Pop checkpoints wait in timers before they reach the revive topic. */
    private void scanTimers(ApacheTimers timers) throws IOException {
        store.scan(TimerFormat.APACHE_TOPIC, queueId -> timers.enqueued(), this::visitTimer);
        timers.scanLog((physicalOffset, size) -> {
            MessageRecord timer = store.recordAt(physicalOffset, size);
            return timer == null || visitTimer(timer);
        });
    }

    private boolean visitTimer(MessageRecord timer) {
        return !realTopic(timer).startsWith(PopRecord.REVIVE_PREFIX) || visitPop(timer);
    }

    private boolean visitPop(MessageRecord record) {
        PopRecord pop = PopRecord.decode(record.body());
        if (PopRecord.isCheckpoint(record)) {
            pop.delivered().forEach(key -> started.put(new Id(Findings.Kind.POP, key), pop.topicAndGroup()));
        } else {
            pop.acknowledged().forEach(key -> finished.add(new Id(Findings.Kind.POP, key)));
        }
        return hasCapacity();
    }

    private static String realTopic(MessageRecord record) {
        return property(record, MessageProperties.REAL_TOPIC, record.topic());
    }

    private static String property(MessageRecord record, String name, String otherwise) {
        return Objects.requireNonNullElse(MessageProperties.get(record.properties(), name), otherwise);
    }
}
