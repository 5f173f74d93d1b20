package io.pharos.broker.offset;

/**
 * The ends of queues. Thread-safe; cheap enough for each commit, and creates nothing.
 *
 * <p>A store that cannot be read makes each method throw {@link java.io.UncheckedIOException}: that is not the same as a
 * queue without messages.
 */
public interface QueueBounds {

    /** Whether nobody has looked into a queue since the start: whoever does waits for the disk. */
    boolean isUnopened(String topic, int queueId);

    /** Offset of the oldest message that was not deleted; 0 for a queue that does not exist. */
    long minOffset(String topic, int queueId);

    /** Offset of the next message to come; 0 for a queue that does not exist or never had a message. */
    long maxOffset(String topic, int queueId);

    /** What {@link #maxOffset} was when the broker started or last became the master, whatever has come since. */
    long endAtStart(String topic, int queueId);

    /** Whether the topic has such a queue, by its configuration or because it has messages; it may be empty. */
    boolean exists(String topic, int queueId);
}
