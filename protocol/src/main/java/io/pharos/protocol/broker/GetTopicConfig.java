package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * GET_TOPIC_CONFIG (351): the settings of a topic.
 *
 * <p>Responses: 0 with a {@link io.pharos.protocol.route.TopicConfig} as the body; 17. Source: Apache RocketMQ's
 * {@code GetTopicConfigRequestHeader} and {@code TopicConfigAndQueueMapping}.
 *
 * @param topic not blank
 * @param lo whether to include the queues of a static topic; null if absent
 */
public record GetTopicConfig(String topic, @Nullable Boolean lo) implements Request {
    public static final RequestSpec<GetTopicConfig> SPEC =
            new RequestSpec<>(351, "GET_TOPIC_CONFIG", GetTopicConfig::decode);

    private static GetTopicConfig decode(Command command) {
        FieldReader fields = new FieldReader("GET_TOPIC_CONFIG", command.ext());
        return new GetTopicConfig(fields.text("topic"), fields.optionalFlag("lo"));
    }

    @Override
    public RequestSpec<GetTopicConfig> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).put("lo", lo).build();
    }
}
