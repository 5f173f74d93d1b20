package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * GET_CONSUME_STATS (208): the consumer progress of a group in its topics.
 *
 * <p>Responses: 0 with {@link ConsumeStats} in the body. Source: Apache RocketMQ's
 * {@code GetConsumeStatsRequestHeader}.
 *
 * @param consumerGroup not blank
 * @param topic the topic to report; null or blank for all topics in which the group has offsets
 * @param topicList semicolon-separated topics, which take precedence over {@code topic}; null or blank for none
 */
public record GetConsumeStats(
        String consumerGroup,
        @Nullable String topic,
        @Nullable String topicList) implements Request {
    public static final RequestSpec<GetConsumeStats> SPEC =
            new RequestSpec<>(208, "GET_CONSUME_STATS", GetConsumeStats::decode);

    private static GetConsumeStats decode(Command command) {
        FieldReader fields = new FieldReader("GET_CONSUME_STATS", command.ext());
        return new GetConsumeStats(
                fields.text("consumerGroup"), fields.optionalText("topic"), fields.optionalText("topicList"));
    }

    @Override
    public RequestSpec<GetConsumeStats> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", consumerGroup)
                .put("topic", topic)
                .put("topicList", topicList)
                .build();
    }
}
