package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * QUERY_TOPICS_BY_CONSUMER (343): the topics in which a group has offsets.
 *
 * <p>Responses: 0 with a {@link io.pharos.protocol.route.TopicList} in the body. Source: Apache RocketMQ's
 * {@code QueryTopicsByConsumerRequestHeader}.
 *
 * @param group not blank
 */
public record QueryTopicsByConsumer(String group) implements Request {
    public static final RequestSpec<QueryTopicsByConsumer> SPEC =
            new RequestSpec<>(343, "QUERY_TOPICS_BY_CONSUMER", QueryTopicsByConsumer::decode);

    private static QueryTopicsByConsumer decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_TOPICS_BY_CONSUMER", command.ext());
        return new QueryTopicsByConsumer(fields.text("group"));
    }

    @Override
    public RequestSpec<QueryTopicsByConsumer> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("group", group);
    }
}
