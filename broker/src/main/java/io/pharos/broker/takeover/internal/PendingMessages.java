package io.pharos.broker.takeover.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.OfflineStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Counts the timer, half and popped messages that Apache RocketMQ has not finished. Each scan starts at its saved
 * progress. Source: its {@code TimerMessageStore}, {@code TransactionalMessageServiceImpl} and {@code PopReviveService}.
 */
final class PendingMessages {
    private static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    private static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";
    private static final String OP_TOPIC = "RMQ_SYS_TRANS_OP_HALF_TOPIC";
    private static final String TRANSACTION_GROUP = "CID_RMQ_SYS_TRANS";
    private static final String REVIVE_PREFIX = "rmq_sys_REVIVE_LOG_";
    private static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";

    // Layout of a timer log entry and of the timer checkpoint.
    private static final int TIMER_ENTRY_BYTES = 52;
    private static final int WRITE_TIME_AT = 16;
    private static final int DELAY_AT = 24;
    private static final int PHYSICAL_OFFSET_AT = 28;
    private static final int SIZE_AT = 36;
    private static final int CHECKPOINT_QUEUE_OFFSET_AT = 16;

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

    void count() throws IOException {
        if (!store.topics(HALF_TOPIC).isEmpty()) {
            scanTransactions();
        }
        scanTimers();
        for (String topic : store.topics(REVIVE_PREFIX)) {
            // This group stores the last offset that it finished, not the next one.
            Map<Integer, Long> revived = tables.offsets(topic, REVIVE_GROUP);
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
        for (String rocksDb : List.of("kvStore", "consumequeue/RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC")) {
            if (Files.isDirectory(store.root().resolve(rocksDb))) {
                findings.add(Findings.Kind.UNCHECKED, "RocksDB state of " + rocksDb);
            }
        }
    }

    private boolean hasCapacity() {
        return started.size() + finished.size() < MAX_TRACKED;
    }

    private void scanTransactions() throws IOException {

        Map<Integer, Long> operations = tables.offsets(OP_TOPIC, TRANSACTION_GROUP);
        store.scan(OP_TOPIC, queueId -> operations.getOrDefault(queueId, 0L), operation -> {
            for (String offset : UTF_8.decode(operation.body()).toString().split(",", -1)) {
                finished.add(new Id(Findings.Kind.HALF, offset));
            }
            return hasCapacity();
        });
        Map<Integer, Long> halves = tables.offsets(HALF_TOPIC, TRANSACTION_GROUP);
        store.scan(HALF_TOPIC, queueId -> halves.getOrDefault(queueId, 0L), half -> {
            // A half message that was appended again is ended by its first offset or by its new one.
            String offset = Long.toString(half.queueOffset());
            if (!finished.contains(new Id(Findings.Kind.HALF, offset))) {
                started.put(
                        new Id(Findings.Kind.HALF, property(half, "TRAN_PREPARED_QUEUE_OFFSET", offset)),
                        realTopic(half));
            }
            return hasCapacity();
        });
    }

    /** A timer is pending when it has not entered the timer log, or its slot has not been read. */
    private void scanTimers() throws IOException {
        ByteBuffer checkpoint = tables.read("timercheck");
        boolean isKnown = checkpoint.remaining() >= CHECKPOINT_QUEUE_OFFSET_AT + Long.BYTES;
        long readMillis = isKnown ? checkpoint.getLong(0) : 0;
        long enqueued = isKnown ? checkpoint.getLong(CHECKPOINT_QUEUE_OFFSET_AT) : 0;
        store.scan(TIMER_TOPIC, queueId -> enqueued, this::visitTimer);
        OfflineStore.scanEntries(store.root().resolve("timerlog"), TIMER_ENTRY_BYTES, 0, entry -> {
            boolean isPending = entry.getInt(0) == TIMER_ENTRY_BYTES
                    && entry.getLong(WRITE_TIME_AT) + entry.getInt(DELAY_AT) >= readMillis;
            MessageRecord timer =
                    isPending ? store.recordAt(entry.getLong(PHYSICAL_OFFSET_AT), entry.getInt(SIZE_AT)) : null;
            return timer == null || visitTimer(timer);
        });
    }

    private boolean visitTimer(MessageRecord timer) {
        String topic = realTopic(timer);
        if (topic.startsWith(REVIVE_PREFIX)) {
            return visitPop(timer);
        }
        String recalled = property(timer, "TIMER_DEL_UNIQKEY", "");
        if (recalled.isEmpty()) {
            String key = property(timer, MessageProperties.UNIQUE_KEY, Long.toString(timer.physicalOffset()));
            started.put(new Id(Findings.Kind.TIMER, topic + "+" + key), topic);
        } else {
            finished.add(new Id(Findings.Kind.TIMER, recalled));
        }
        return hasCapacity();
    }

    private boolean visitPop(MessageRecord record) {
        PopRecord pop = PopRecord.decode(record.body());
        if (property(record, MessageProperties.TAGS, "").equals("ck")) {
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
