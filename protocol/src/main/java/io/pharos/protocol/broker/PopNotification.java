package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * NOTIFICATION (200054): waits until a pop may find a message.
 *
 * <p>Responses: 0 with {@link #answer}. Source: Apache RocketMQ's {@code NotificationRequestHeader}.
 *
 * @param queueId -1 for any queue
 */
public record PopNotification(
        String group,
        String topic,
        int queueId,
        long pollMillis,
        long bornMillis,
        boolean ordered,
        @Nullable String attemptId)
        implements Request {
    public static final RequestSpec<PopNotification> SPEC =
            new RequestSpec<>(200_054, "NOTIFICATION", PopNotification::decode);

    private static final int MAX_ATTEMPT_ID_CHARS = 512;

    private static PopNotification decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new PopNotification(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.numberOr("pollTime", 0),
                fields.numberOr("bornTime", 0),
                fields.flag("order"),
                fields.optionalText("attemptId", MAX_ATTEMPT_ID_CHARS));
    }

    /** Header of the response. */
    public static ExtFields answer(boolean hasMessages, boolean pollingFull) {
        return ExtFields.builder()
                .put("hasMsg", hasMessages)
                .put("pollingFull", pollingFull)
                .build();
    }

    @Override
    public RequestSpec<PopNotification> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("pollTime", pollMillis)
                .put("bornTime", bornMillis)
                .put("order", ordered)
                .put("attemptId", attemptId)
                .build();
    }
}
