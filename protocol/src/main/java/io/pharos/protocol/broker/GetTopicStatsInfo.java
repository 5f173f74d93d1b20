package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_TOPIC_STATS_INFO (202): the minimum and maximum offsets of a topic's queues.
 *
 * <p>Responses: 0 with {@link TopicStats} in the body, or 17. Source: Apache RocketMQ's
 * {@code GetTopicStatsInfoRequestHeader}.
 *
 * @param topic not blank
 */
public record GetTopicStatsInfo(String topic) implements Request {
    public static final RequestSpec<GetTopicStatsInfo> SPEC =
            new RequestSpec<>(202, "GET_TOPIC_STATS_INFO", GetTopicStatsInfo::decode);

    private static GetTopicStatsInfo decode(Command command) {
        FieldReader fields = new FieldReader("GET_TOPIC_STATS_INFO", command.ext());
        return new GetTopicStatsInfo(fields.text("topic"));
    }

    @Override
    public RequestSpec<GetTopicStatsInfo> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("topic", topic);
    }
}
