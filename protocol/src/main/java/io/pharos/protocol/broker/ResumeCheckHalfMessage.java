package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * RESUME_CHECK_HALF_MESSAGE (323): reopens a transaction that the broker has discarded.
 *
 * <p>Responses: 0; 1 if the id names no discarded transaction. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param messageId the broker's id of a message in {@code TRANS_CHECK_MAX_TIME_TOPIC}
 */
public record ResumeCheckHalfMessage(@Field("msgId") String messageId) implements HeaderRequest {
    public static final RequestSpec<ResumeCheckHalfMessage> SPEC =
            HeaderMapper.spec(323, "RESUME_CHECK_HALF_MESSAGE", ResumeCheckHalfMessage.class);
}
