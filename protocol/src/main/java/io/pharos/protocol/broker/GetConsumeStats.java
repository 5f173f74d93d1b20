package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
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
        @Nullable String topicList) implements HeaderRequest {
    public static final RequestSpec<GetConsumeStats> SPEC =
            HeaderMapper.spec(208, "GET_CONSUME_STATS", GetConsumeStats.class);
}
