package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * DELETE_TOPIC_IN_BROKER (215): deletes a topic and its data.
 *
 * <p>Responses: 0, also for a topic that does not exist; 29 for a system topic. Source: Apache RocketMQ's
 * {@code DeleteTopicRequestHeader}.
 *
 * @param topic not blank
 */
public record DeleteTopicInBroker(String topic) implements Request {
    public static final RequestSpec<DeleteTopicInBroker> SPEC =
            new RequestSpec<>(215, "DELETE_TOPIC_IN_BROKER", DeleteTopicInBroker::decode);

    private static DeleteTopicInBroker decode(Command command) {
        FieldReader fields = new FieldReader("DELETE_TOPIC_IN_BROKER", command.ext());
        return new DeleteTopicInBroker(fields.text("topic"));
    }

    @Override
    public RequestSpec<DeleteTopicInBroker> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("topic", topic);
    }
}
