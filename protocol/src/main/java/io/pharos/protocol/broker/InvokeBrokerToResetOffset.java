package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * INVOKE_BROKER_TO_RESET_OFFSET (222): resets a group's offsets in a topic, backward or forward.
 *
 * <p>Responses: 0 with {@link ResetOffsets} in the body; 17 and 26 for an unknown topic or group, 29 for a queue that
 * the topic does not have, 1 for an offset that the queue does not have. Source: Apache RocketMQ's
 * {@code ResetOffsetRequestHeader}.
 *
 * @param group not blank
 * @param topic not blank
 * @param queueId the queue to reset; negative for all
 * @param offset the new offset of that queue; null or -1 to reset by timestamp
 * @param timestamp epoch milliseconds. Each queue is reset to its first message at or after this time, or to its end if
 *     the value is negative
 * @param isForce ignored, because every reset may move in either direction
 */
public record InvokeBrokerToResetOffset(
        String group,
        String topic,
        @Field(orElse = "-1") int queueId,
        @Nullable Long offset,
        long timestamp,
        boolean isForce)
        implements HeaderRequest {
    public static final RequestSpec<InvokeBrokerToResetOffset> SPEC =
            HeaderMapper.spec(222, "INVOKE_BROKER_TO_RESET_OFFSET", InvokeBrokerToResetOffset.class);
}
