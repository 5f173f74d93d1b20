package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * RESUME_CHECK_HALF_MESSAGE (323): reopens a transaction that the broker has discarded.
 *
 * <p>Responses: 0; 1 if the id names no discarded transaction. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param messageId the broker's id of a message in {@code TRANS_CHECK_MAX_TIME_TOPIC}
 */
public record ResumeCheckHalfMessage(String messageId) implements Request {
    public static final RequestSpec<ResumeCheckHalfMessage> SPEC =
            new RequestSpec<>(323, "RESUME_CHECK_HALF_MESSAGE", ResumeCheckHalfMessage::decode);

    private static ResumeCheckHalfMessage decode(Command command) {
        return new ResumeCheckHalfMessage(new FieldReader("RESUME_CHECK_HALF_MESSAGE", command.ext()).text("msgId"));
    }

    @Override
    public RequestSpec<ResumeCheckHalfMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("msgId", messageId).build();
    }
}
