package io.pharos.broker.message.internal;

import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.util.stream.IntStream;

/** Protects the batch queue topics of a store that was taken over by force. */
public final class BatchTopics {
    private BatchTopics() {}

    /**
     * Whether a topic has only Apache RocketMQ's batch queues. Its consumer offsets must stay as they are, and it must get no
     * ordinary consume queue, with which Apache RocketMQ would no longer start.
     */
    public static boolean isProtected(TopicConfig topic, MessageStore store) {
        return "BatchCQ".equals(topic.attributes().get("queue.type"))
                && IntStream.range(0, Math.max(topic.readQueues(), topic.writeQueues()))
                        .noneMatch(queueId -> store.hasQueue(topic.name(), queueId));
    }
}
