package io.pharos.broker.send.priority;

import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.Map;

/** Gives a message the queue of its priority, on a topic of any type, as Apache RocketMQ does. */
public final class PriorityStage implements SendStage {
    private static final String ORDERING_KEY = "__SHARDINGKEY";

    @Override
    public Position position() {
        return Position.ROUTE;
    }

    @Override
    public List<String> properties() {
        return List.of(Priorities.PROPERTY);
    }

    /** A transactional, delayed or ordered message keeps its queue and loses its priority. */
    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        if (SendChecks.isRetry(topic)) {
            return message;
        }
        Map<String, String> properties = MessageProperties.parse(message.properties());
        int priority = Priorities.parse(properties.get(Priorities.PROPERTY));
        if (priority == Priorities.NONE) {
            return message;
        }
        if (isDeferred || properties.containsKey(ORDERING_KEY)) {
            properties.remove(Priorities.PROPERTY);
            return SendStage.rewritten(message, message.queueId(), MessageProperties.format(properties));
        }
        return SendStage.rewritten(
                message, Math.min(priority, Math.max(1, topic.writeQueues()) - 1), message.properties());
    }
}
