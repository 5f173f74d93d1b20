package io.pharos.admin.internal.message;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.message.MessageRecord;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Keeps the oldest messages offered to it, within a count and a memory limit. Thread-safe. */
final class OldestMessages {
    private static final int MAX_COUNT = 10_000;
    private static final long MAX_BODY_CHARS = 24 << 20;

    private final int limit;
    private final TreeSet<StoredMessage> kept = new TreeSet<>(Comparator.comparing(StoredMessage::storeTime)
            .thenComparing(StoredMessage::offsetId)
            .thenComparing(StoredMessage::broker));
    private long bodyChars;

    OldestMessages(int limit) {
        if (limit < 1 || limit > MAX_COUNT) {
            throw AdminException.invalid("the limit must be 1 to " + MAX_COUNT);
        }
        this.limit = limit;
    }

    /** Returns false if the message is too new to be kept. */
    synchronized boolean offer(BrokerClient broker, MessageRecord record) {
        StoredMessage message = StoredMessage.of(broker.name(), record);
        if (kept.add(message)) {
            bodyChars += message.body().length();
        }
        if (kept.size() > limit) {
            bodyChars -= requireNonNull(kept.pollLast()).body().length();
        }
        if (bodyChars > MAX_BODY_CHARS) {
            throw AdminException.rejected("the bodies exceed " + (MAX_BODY_CHARS >> 20) + " MiB; lower --limit");
        }
        return kept.contains(message);
    }

    /** Offers a queue's messages within a time range, both ends included. */
    void scan(BrokerClient broker, QueueCursor cursor, long fromMillis, long toMillis) {
        while (cursor.hasNext()) {
            for (MessageRecord record : cursor.next()) {
                if (record.storeMillis() > toMillis || (record.storeMillis() >= fromMillis && !offer(broker, record))) {
                    return;
                }
            }
        }
    }

    synchronized List<StoredMessage> list() {
        return List.copyOf(kept);
    }
}
