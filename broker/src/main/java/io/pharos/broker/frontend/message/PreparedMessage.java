package io.pharos.broker.frontend.message;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A checked message of a producer, in the broker's terms.
 *
 * @param orderingKey the key or lite topic that keeps it in order with others; null for none
 * @param properties as they are stored
 */
public record PreparedMessage(
        String topic,
        String id,
        MessageKind kind,
        @Nullable String orderingKey,
        @Nullable String idempotencyKey,
        String properties,
        int sysFlag,
        long bornMillis,
        ByteBuffer body) {

    /** Null unless it is a timer with a name. */
    public @Nullable String timerName() {
        return kind == MessageKind.DELAY ? MessageProperties.get(properties, TimerNames.PROPERTY) : null;
    }

    /** What its repeats have in common. */
    public String identity() {
        return Objects.requireNonNullElse(idempotencyKey, id);
    }

    /** The request that stores it. The producers of a front end have no group, so the topic's name stands in. */
    public SendMessage toRequest(int queueId) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                topic,
                topic,
                "",
                0,
                queueId,
                sysFlag,
                bornMillis,
                0,
                properties,
                0,
                false,
                null,
                false,
                body.duplicate());
    }
}
