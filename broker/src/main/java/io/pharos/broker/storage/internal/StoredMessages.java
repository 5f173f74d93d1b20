package io.pharos.broker.storage.internal;

import io.pharos.broker.state.internal.StateTopic;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.MessageStore;
import java.util.Optional;
import java.util.Set;

/** The one lookup from a commit log offset that a client names to a message. Thread-safe; may read the disk. */
public final class StoredMessages {
    private static final Set<String> HOLDING_TOPICS = Set.of(
            DelayLevels.TOPIC,
            "RMQ_SYS_TRANS_HALF_TOPIC",
            "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC",
            "TRANS_CHECK_MAX_TIME_TOPIC");

    private StoredMessages() {}

    /**
     * Empty if no record begins at the offset, or if the record is broker state or belongs to a deleted topic. The log
     * keeps a deleted topic's records, and a new topic of that name may have another owner.
     *
     * @throws java.io.UncheckedIOException if the disk does not respond
     */
    public static Optional<MessageRecord> at(MessageStore store, long physicalOffset) {
        return store.recordAt(physicalOffset)
                .filter(record -> !StateTopic.holds(record) && physicalOffset >= store.begun(topicOf(record)));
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
        return HOLDING_TOPICS.contains(topic) || topic.startsWith("rmq_sys_");
    }
}
