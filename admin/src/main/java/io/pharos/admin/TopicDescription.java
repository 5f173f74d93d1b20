package io.pharos.admin;

import java.util.List;
import java.util.Map;

/**
 * A topic across all its brokers. Immutable.
 *
 * @param name the topic's name
 * @param queues its queues, by broker name and queue id
 * @param attributes such as {@code message.type}; if brokers differ, the value of the first broker by name
 */
public record TopicDescription(String name, List<Queue> queues, Map<String, String> attributes) {
    /** Copies the collections. */
    public TopicDescription {
        queues = List.copyOf(queues);
        attributes = Map.copyOf(attributes);
    }

    /**
     * One queue of the topic.
     *
     * @param broker the {@code brokerName} of the broker group that stores the queue
     * @param queueId the queue's number on that broker, from 0
     * @param minOffset the offset of the oldest retained message
     * @param maxOffset the offset that the next message will get
     */
    public record Queue(String broker, int queueId, long minOffset, long maxOffset) {}
}
