package io.pharos.broker.state.offset;

/** Looks up the messages of queues. Thread-safe; may read from disk. Fails as {@link QueueBounds} does. */
public interface QueueLookup extends QueueBounds {

    /**
     * Returns the offset at a time, within the queue's range; 0 for a queue that does not exist.
     *
     * @param millis wall-clock milliseconds, compared with the store times
     * @param lower true for the first message at or after that time, false for the last one at or before it
     */
    long offsetByTime(String topic, int queueId, long millis, boolean lower);

    /** One more than the highest id of a topic's queues that have had messages, including removed ones. Never blocks. */
    default int queueIdLimit(String topic) {
        return 0;
    }

    /** When a message was stored, by wall-clock milliseconds; -1 when the queue does not have it. */
    long storeTime(String topic, int queueId, long offset);

    /** When the oldest message of a queue was stored, by wall-clock milliseconds; -1 when it has none. */
    long earliestTime(String topic, int queueId);

    /** Whether the queue has a message that can be read without waiting for the disk. */
    boolean isInMemory(String topic, int queueId, long offset);
}
