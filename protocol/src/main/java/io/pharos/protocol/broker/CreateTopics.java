package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicConfigCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * UPDATE_AND_CREATE_TOPIC_LIST (18): creates topics or changes their settings, atomically.
 *
 * <p>Responses: as {@link CreateTopic}. Source: Apache RocketMQ's {@code CreateTopicListRequestBody}.
 *
 * @param topics their attributes are changes, as in {@link CreateTopic}; at most 100,000
 */
public record CreateTopics(List<TopicConfig> topics) implements Request {
    public static final RequestSpec<CreateTopics> SPEC =
            new RequestSpec<>(18, "UPDATE_AND_CREATE_TOPIC_LIST", CreateTopics::decode);

    private static final ConfigList LIST = new ConfigList("topicConfigList", "topics");

    public CreateTopics {
        topics = List.copyOf(topics);
    }

    private static CreateTopics decode(Command command) {
        String what = SPEC.name();
        return new CreateTopics(LIST.read(
                what,
                command.body(),
                topic -> TopicConfigCodec.read(what, topic, (other, content) -> content.skipChildren())));
    }

    @Override
    public RequestSpec<CreateTopics> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return LIST.write(topics, (json, topic) -> TopicConfigCodec.write(json, topic, Map.of()));
    }
}
