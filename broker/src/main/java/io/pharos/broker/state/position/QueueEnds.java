package io.pharos.broker.state.position;

/** Where queues ended earlier. Thread-safe. May block, and throws {@link java.io.UncheckedIOException} for a failed read. */
@FunctionalInterface
public interface QueueEnds {
    /** The offset after a queue's last message that is before a log offset. */
    long endBefore(String topic, int queueId, long logOffset);

    /** An offset that a queue has certainly reached. Opens no queue. */
    default long reached(String topic, int queueId) {
        return 0;
    }

    /** A number above the id of each of a topic's stored queues; -1 if it is not known. */
    default int queueIdLimit(String topic) {
        return -1;
    }

    /** The offset of a queue's first message that was stored at or after a time. */
    default long firstSince(String topic, int queueId, long millis) {
        return 0;
    }

    /** The offset of the log's oldest record. */
    default long logStart() {
        return 0;
    }

    /** The log offset up to which messages are readable; {@link Start#BY_TIME} without a log. */
    default long logEnd() {
        return Start.BY_TIME;
    }
}
