package io.pharos.broker.storage.store;

import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.statelog.StateTopic;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.KeyMatches;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the messages that a request names by commit log offset or by key, in both tiers. Thread-safe; may read the disk.
 *
 * <p>It never returns broker state or a message of a deleted topic: the log keeps a deleted topic's records, and a new topic
 * of that name may have another owner. The pipeline checks a caller's right to the {@link #resourceOf resource} of the record
 * at a named offset, or to the topic of a search, before a handler runs.
 */
public final class MessageLookup {
    private static final Set<String> HOLDING_TOPICS = Set.of(
            DelayLevels.TOPIC,
            "RMQ_SYS_TRANS_HALF_TOPIC",
            "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC",
            "TRANS_CHECK_MAX_TIME_TOPIC");

    private final MessageStore store;

    /** Whether a lookup returns {@link #isExpired expired} messages. */
    public enum Scope {
        /** For queries. */
        UNEXPIRED,
        /** For the processing of a message that may have expired since it began, such as a send-back. */
        INCLUDING_EXPIRED
    }

    /**
     * The result of a search.
     *
     * @param messages in the order of the log
     * @param unfiltered the store's result, which shows whether the search was complete
     */
    public record Matches(List<MessageRecord> messages, KeyMatches unfiltered) {}

    public MessageLookup(MessageStore store) {
        this.store = store;
    }

    /**
     * The message that begins at an offset.
     *
     * @throws java.io.UncheckedIOException if the disk or tiered storage does not respond
     */
    public Optional<MessageRecord> at(long physicalOffset, Scope scope) {
        return store.recordAt(physicalOffset).filter(record -> isVisible(record, scope));
    }

    /**
     * The messages with a key or a tag.
     *
     * @throws java.io.UncheckedIOException if the disk or tiered storage does not respond
     */
    public Matches find(KeyQuery query, Scope scope) {
        KeyMatches all = store.find(query);
        return new Matches(
                all.messages().stream()
                        .filter(record -> isVisible(record, scope))
                        .toList(),
                all);
    }

    private boolean isVisible(MessageRecord record, Scope scope) {
        return !StateTopic.holds(record)
                && !isDeleted(record)
                && (scope == Scope.INCLUDING_EXPIRED || !isExpired(record));
    }

    /** Whether a record belongs to a deleted topic, as one of its messages or as a retry of one. */
    public boolean isDeleted(MessageRecord record) {
        String topic = topicOf(record);
        return record.physicalOffset() < store.begun(topic) || RetryOrigin.isDeleted(store, topic, record);
    }

    /** Whether its topic's retention has expired a record. It stays in the commit log until its segment is deleted. */
    public boolean isExpired(MessageRecord record) {
        try {
            return record.queueOffset() < store.minOffset(record.topic(), record.queueId());
        } catch (IOException unreadableQueue) {
            return false;
        }
    }

    /** The topic to which a caller needs a right; all topics if the record waits in a system topic and names none. */
    public static Resource resourceOf(MessageRecord record) {
        String topic = topicOf(record);
        return Resource.topic(holdsOtherTopics(topic) ? null : topic);
    }

    /** The topic that a record was sent to, also while it waits in a system topic. */
    public static String topicOf(MessageRecord record) {
        String stored = record.topic();
        String real = holdsOtherTopics(stored)
                ? MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC)
                : null;
        return real == null ? stored : real;
    }

    /** Whether a system topic holds the waiting messages or the state of all topics. */
    public static boolean holdsOtherTopics(String topic) {
        return HOLDING_TOPICS.contains(topic) || SystemTopicNames.isInternal(topic);
    }
}
