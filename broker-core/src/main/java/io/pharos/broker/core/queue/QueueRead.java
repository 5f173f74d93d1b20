package io.pharos.broker.core.queue;

import io.pharos.store.TagFilter;
import org.jspecify.annotations.Nullable;

/**
 * What to read from a queue.
 *
 * @param maxMessages at least 1, or a constant of {@link io.pharos.store.MessageStore}
 * @param maxBytes of all messages; the first one is returned whatever its size
 * @param group the consumer group that gets the messages, which leaves out those of other lanes; null to read all
 * @param ordered whether the request asks for messages in order
 * @param byKey whether the reader itself leaves out the {@linkplain QueueSource#heldKeys keys that a move holds back}
 * @param receiver null to read expired messages too
 */
public record QueueRead(
        String topic,
        int queueId,
        long offset,
        int maxMessages,
        int maxBytes,
        TagFilter filter,
        @Nullable String group,
        boolean ordered,
        boolean byKey,
        @Nullable Receiver receiver) {
    /**
     * Makes a read skip expired messages, which counts them or makes them dead letters.
     *
     * @param group gets the messages; null if the read only looks
     * @param end the offset at which the search for a message that has not expired ends
     */
    public record Receiver(@Nullable String group, long end) {}

    /** A read for no group. */
    public QueueRead(String topic, int queueId, long offset, int maxMessages, int maxBytes, TagFilter filter) {
        this(topic, queueId, offset, maxMessages, maxBytes, filter, null, false, false, null);
    }

    /** The same read, of a group's new messages. It does not advance if the group {@linkplain QueueSource#isWaiting must wait}. */
    public QueueRead by(String consumerGroup, boolean inOrder) {
        return new QueueRead(
                topic, queueId, offset, maxMessages, maxBytes, filter, consumerGroup, inOrder, byKey, receiver);
    }

    public QueueRead selectedByKey(boolean isByKey) {
        return new QueueRead(topic, queueId, offset, maxMessages, maxBytes, filter, group, ordered, isByKey, receiver);
    }

    /** The same read, of messages that a group's consumer receives. A null group only looks at them. */
    public QueueRead receivedBy(@Nullable String consumerGroup, long end) {
        return new QueueRead(
                topic,
                queueId,
                offset,
                maxMessages,
                maxBytes,
                filter,
                group,
                ordered,
                byKey,
                new Receiver(consumerGroup, end));
    }

    public QueueRead withFilter(TagFilter other) {
        return new QueueRead(topic, queueId, offset, maxMessages, maxBytes, other, group, ordered, byKey, receiver);
    }
}
