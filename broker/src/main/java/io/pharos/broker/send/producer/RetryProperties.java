package io.pharos.broker.send.producer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import java.util.List;
import java.util.Map;

/** Makes a retry or dead letter fit into a record when the producer's properties leave little space for the broker's. */
final class RetryProperties {
    /** The broker's properties that no consumer needs, the least useful first. */
    private static final List<String> OPTIONAL = List.of(
            MessageProperties.WAIT,
            MessageProperties.TRACE,
            MessageProperties.REGION,
            MessageProperties.CLUSTER,
            MessageProperties.ORIGIN_ID,
            TimeToLive.START);

    /** A dead letter does not wait, so it can also do without these. What remains was stored before. */
    private static final List<String> OPTIONAL_WHEN_DEAD = List.of(
            FailureCause.PROPERTY,
            MessageProperties.DELAY,
            MessageProperties.REAL_QUEUE,
            MessageProperties.REAL_TOPIC,
            MessageProperties.RETRY_TOPIC);

    private static final int TIMER_BYTES = 512;

    private RetryProperties() {}

    static boolean fits(Message message) {
        String properties = message.properties();
        return properties.length() <= MessageProperties.MAX_BYTES / 3
                || properties.getBytes(UTF_8).length <= MessageProperties.MAX_BYTES;
    }

    /** Whether a timer can add its properties. */
    static boolean hasRoomForTimer(Message message) {
        return message.properties().getBytes(UTF_8).length <= MessageProperties.MAX_BYTES - TIMER_BYTES;
    }

    /** Drops optional properties until the message fits, or none is left. */
    static Message trimmed(Message message, boolean isDeadLetter) {
        Message trimmed = without(message, OPTIONAL);
        return isDeadLetter ? without(trimmed, OPTIONAL_WHEN_DEAD) : trimmed;
    }

    private static Message without(Message message, List<String> names) {
        Message result = message;
        for (String name : names) {
            if (fits(result)) {
                break;
            }
            Map<String, String> properties = MessageProperties.parse(result.properties());
            properties.remove(name);
            result = Parking.copy(
                    result, result.topic(), result.queueId(), result.sysFlag(), result.preparedOffset(), properties);
        }
        return result;
    }
}
