package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.message.RecallHandle;

/**
 * RECALL_MESSAGE (370): cancels a timed message before it is due.
 *
 * <p>Responses: 0 with the message's unique key in {@code msgId}; 11 on a slave; 16 if recall is disabled; 17 for an
 * unknown topic; 604 if the handle names no pending message. Source: Apache RocketMQ's {@code RecallMessageProcessor}.
 *
 * @param producerGroup may be empty
 * @param topic the message's real topic
 * @param handle from the send response; see {@link RecallHandle}
 */
public record RecallMessage(
        @Field(orElse = "") String producerGroup,
        String topic,
        @Field("recallHandle") String handle) implements HeaderRequest {
    public static final RequestSpec<RecallMessage> SPEC = HeaderMapper.spec(370, "RECALL_MESSAGE", RecallMessage.class);
}
