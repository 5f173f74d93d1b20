package io.pharos.broker.retention.policy;

import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The unread messages that outlast their retention, because their topic keeps them for a consumer group. Thread-safe. */
public interface Holds {
    /** For a broker that keeps none. */
    Holds NONE = Map::of;

    /** For each queue with such messages, the offset from which age deletes nothing. Never blocks. */
    Map<QueueName, Long> firstHeld();

    /** Releases the messages that have reached their maximum age. Runs on retention's thread, and may block. */
    default void releaseOld() {}

    /** The age up to which a topic keeps a group's messages or retries; 0 if it keeps none. */
    default long maxAgeMillis(String group, String topic) {
        return 0;
    }

    /** The holds that keep messages beyond their retention now, and those that name a missing group. May block. */
    default List<StorageStatus.Hold> report() throws IOException {
        return List.of();
    }
}
