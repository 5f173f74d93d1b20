package io.pharos.broker.state.offset;

/**
 * The offset ranges of queues. Thread-safe, cheap enough for every commit, and creates no queues.
 *
 * <p>If the store cannot be read, each method throws {@link java.io.UncheckedIOException}, so that the failure is not
 * mistaken for an empty queue.
 */
public interface QueueBounds {

    /** Whether a queue has not been opened since startup, so that the next access blocks on disk I/O. */
    boolean isUnopened(String topic, int queueId);

    /** Offset of the oldest message that was not deleted; 0 for a queue that does not exist. */
    long minOffset(String topic, int queueId);

    /** Offset of the next message to be stored; 0 for a queue that does not exist or never had a message. */
    long maxOffset(String topic, int queueId);

    /** The value of {@link #maxOffset} when the broker started. */
    long endAtStart(String topic, int queueId);

    /** Whether the topic has such a queue, by its configuration or because it has messages; it may be empty. */
    boolean exists(String topic, int queueId);
}
