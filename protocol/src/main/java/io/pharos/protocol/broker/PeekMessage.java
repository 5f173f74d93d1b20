package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * PEEK_MESSAGE (200052): reads the messages that a pop would deliver next, and changes nothing.
 *
 * <p>Responses: 0 as for {@link PopMessage}; 19 if there are none. Source: Apache RocketMQ's {@code
 * PeekMessageRequestHeader}.
 *
 * @param queueId -1 for any queue
 */
public record PeekMessage(String group, String topic, int queueId, int maxMessages) implements Request {
    public static final RequestSpec<PeekMessage> SPEC = new RequestSpec<>(200_052, "PEEK_MESSAGE", PeekMessage::decode);

    private static PeekMessage decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new PeekMessage(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                (int) fields.number("maxMsgNums", 1, Integer.MAX_VALUE));
    }

    @Override
    public RequestSpec<PeekMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("maxMsgNums", maxMessages)
                .build();
    }
}
