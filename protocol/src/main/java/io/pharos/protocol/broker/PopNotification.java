package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * NOTIFICATION (200054): waits until a pop may find a message.
 *
 * <p>Responses: 0 with {@link #answer}. Source: Apache RocketMQ's {@code NotificationRequestHeader}.
 *
 * @param queueId -1 for any queue
 */
public record PopNotification(
        @Field("consumerGroup") String group,
        String topic,
        int queueId,
        @Field(value = "pollTime", orElse = "0") long pollMillis,
        @Field(value = "bornTime", orElse = "0") long bornMillis,
        @Field("order") boolean ordered,

        @Field(maxLength = PopMessage.MAX_ATTEMPT_ID_CHARS) @Nullable
        String attemptId)
        implements HeaderRequest {
    public static final RequestSpec<PopNotification> SPEC =
            HeaderMapper.spec(200_054, "NOTIFICATION", PopNotification.class);

    /** Header of the response. */
    public static ExtFields answer(boolean hasMessages, boolean pollingFull) {
        return ExtFields.builder()
                .put("hasMsg", hasMessages)
                .put("pollingFull", pollingFull)
                .build();
    }
}
