package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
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
public record GetTopicConfig(String topic, @Nullable Boolean lo) implements HeaderRequest {
    public static final RequestSpec<GetTopicConfig> SPEC =
            HeaderMapper.spec(351, "GET_TOPIC_CONFIG", GetTopicConfig.class);
}
