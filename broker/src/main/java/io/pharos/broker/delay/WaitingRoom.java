package io.pharos.broker.delay;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns a delayed message into one that waits, and back. Immutable. Source: the original's {@code HookUtils} and {@code
 * ScheduleMessageService}.
 */
public final class WaitingRoom {
    private final DelayLevels levels;

    public WaitingRoom(DelayLevels levels) {
        this.levels = levels;
    }

    /** The message as it waits, when it asks for a delay; any other as it is. */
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

    /** Whether properties ask for a delay. */
    public boolean isDelayed(String properties) {
        return levels.of(properties) > 0;
    }

    /** The message that a waiting one was; null when it does not say where it belongs. */
    static @Nullable Message leave(MessageRecord waiting) {
        // The original took zeros, which the store refuses.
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
