package io.pharos.broker.send.delay;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The delay topic mapping: moves a delayed message to the delay topic, and back to its own. Immutable. Source: Apache
 * RocketMQ's {@code HookUtils} and {@code ScheduleMessageService}.
 */
public final class WaitingRoom {
    private final DelayLevels levels;

    public WaitingRoom(DelayLevels levels) {
        this.levels = levels;
    }

    /** Returns a delayed message in the form in which it waits in the delay topic, and any other message unchanged. */
    public Message enter(Message message) {
        int level = levels.of(message.properties());
        if (level == 0 || message.topic().equals(DelayLevels.TOPIC)) {
            return message;
        }
        Map<String, String> properties = MessageProperties.parse(message.properties());
        properties.put(MessageProperties.DELAY, Integer.toString(level));
        properties.put(MessageProperties.REAL_TOPIC, message.topic());
        properties.put(MessageProperties.REAL_QUEUE, Integer.toString(message.queueId()));
        properties.keySet().removeAll(MessageProperties.TIMERS);
        return to(DelayLevels.TOPIC, level - 1, message, properties);
    }

    /** Whether properties request a delay. */
    public boolean isDelayed(String properties) {
        return levels.of(properties) > 0;
    }

    /** Restores the message from a record of the delay topic; null if it has no valid target topic and queue. */
    static @Nullable Message leave(MessageRecord waiting) {
        // Apache RocketMQ accepts NUL characters, which the store rejects.
        Map<String, String> properties =
                MessageProperties.parse(waiting.properties().replace("\0", ""));
        String topic = properties.get(MessageProperties.REAL_TOPIC);
        String queue = properties.get(MessageProperties.REAL_QUEUE);
        if (topic == null || queue == null || !queue.matches("[0-9]{1,9}")) {
            return null;
        }

        return to(topic, Integer.parseInt(queue), waiting.toMessage(), properties);
    }

    private static Message to(String topic, int queueId, Message message, Map<String, String> properties) {
        return new Message(
                topic,
                queueId,
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                message.preparedOffset(),
                MessageProperties.format(properties),
                message.body());
    }
}
