package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_TOPIC_STATS_INFO (202): the minimum and maximum offsets of a topic's queues.
 *
 * <p>Responses: 0 with {@link TopicStats} in the body, or 17. Source: Apache RocketMQ's
 * {@code GetTopicStatsInfoRequestHeader}.
 *
 * @param topic not blank
 */
public record GetTopicStatsInfo(String topic) implements HeaderRequest {
    public static final RequestSpec<GetTopicStatsInfo> SPEC =
            HeaderMapper.spec(202, "GET_TOPIC_STATS_INFO", GetTopicStatsInfo.class);
}
