package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * PEEK_MESSAGE (200052): reads the messages that a pop would deliver next, and changes nothing.
 *
 * <p>Responses: 0 as for {@link PopMessage}; 19 if there are none. Source: Apache RocketMQ's {@code
 * PeekMessageRequestHeader}.
 *
 * @param queueId -1 for any queue
 */
public record PeekMessage(
        @Field("consumerGroup") String group,
        String topic,
        int queueId,
        @Field(value = "maxMsgNums", min = 1) int maxMessages)
        implements HeaderRequest {
    public static final RequestSpec<PeekMessage> SPEC = HeaderMapper.spec(200_052, "PEEK_MESSAGE", PeekMessage.class);
}
