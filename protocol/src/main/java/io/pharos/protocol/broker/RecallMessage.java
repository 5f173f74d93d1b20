package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.message.RecallHandle;
import java.util.Objects;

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
public record RecallMessage(String producerGroup, String topic, String handle) implements Request {
    public static final RequestSpec<RecallMessage> SPEC =
            new RequestSpec<>(370, "RECALL_MESSAGE", RecallMessage::decode);

    private static RecallMessage decode(Command command) {
        FieldReader fields = new FieldReader("RECALL_MESSAGE", command.ext());
        return new RecallMessage(
                Objects.requireNonNullElse(fields.optionalText("producerGroup"), ""),
                fields.text("topic"),
                fields.text("recallHandle"));
    }

    @Override
    public RequestSpec<RecallMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("producerGroup", producerGroup)
                .put("topic", topic)
                .put("recallHandle", handle)
                .build();
    }
}
