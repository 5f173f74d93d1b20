package io.pharos.broker.storage.takeover;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueEntry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the intact records of a queue, from an offset to the end. */
final class QueueScan {
    private static final int BATCH = 256;

    private final MessageStore store;
    private final String topic;
    private final int queueId;
    private final Deque<QueueEntry> entries = new ArrayDeque<>();
    private long offset;

    /** Scans queue 0. */
    QueueScan(MessageStore store, String topic, long from) {
        this(store, topic, 0, from);
    }

    QueueScan(MessageStore store, String topic, int queueId, long from) {
        this.queueId = queueId;
        this.store = store;
        this.topic = topic;
        this.offset = from;
    }

    /** The next record; null at the end. */
    @Nullable
    MessageRecord next() throws IOException {
        while (!entries.isEmpty() || refill()) {
            Optional<MessageRecord> record = store.recordAt(entries.remove().physicalOffset());
            if (record.isPresent() && record.get().topic().equals(topic)) {
                return record.get();
            }
        }
        return null;
    }

    private boolean refill() throws IOException {
        offset = Math.max(offset, store.minOffset(topic, queueId));
        while (entries.isEmpty() && offset < store.maxOffset(topic, queueId)) {
            entries.addAll(store.entries(topic, queueId, offset, BATCH));
            offset = entries.isEmpty() ? offset + BATCH : entries.getLast().offset() + 1;
        }
        return !entries.isEmpty();
    }
}
