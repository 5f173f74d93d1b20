package io.pharos.broker.send;

import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.util.Map;

/** Gives a message the queue of its priority, on a topic of any type, as Apache RocketMQ does. */
final class PriorityRouting {
    private static final String ORDERING_KEY = "__SHARDINGKEY";

    private PriorityRouting() {}

    static boolean mayApply(Message message) {
        return message.properties().contains(Priorities.PROPERTY);
    }

    /** A transactional, delayed or ordered message keeps its queue and loses its priority. */
    static Message apply(Message message, TopicConfig topic, boolean isDeferred) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        int priority = Priorities.parse(properties.get(Priorities.PROPERTY));
        if (priority == Priorities.NONE) {
            return message;
        }
        if (isDeferred || properties.containsKey(ORDERING_KEY)) {
            properties.remove(Priorities.PROPERTY);
            return with(message, message.queueId(), MessageProperties.format(properties));
        }
        return with(message, Math.min(priority, Math.max(1, topic.writeQueues()) - 1), message.properties());
    }

    private static Message with(Message message, int queueId, String properties) {
        return new Message(
                message.topic(),
                queueId,
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                message.preparedOffset(),
                properties,
                message.body());
    }
}
