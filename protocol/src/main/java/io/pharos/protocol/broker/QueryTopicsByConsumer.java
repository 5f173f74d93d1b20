package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * QUERY_TOPICS_BY_CONSUMER (343): the topics in which a group has offsets.
 *
 * <p>Responses: 0 with a {@link io.pharos.protocol.route.TopicList} in the body. Source: Apache RocketMQ's
 * {@code QueryTopicsByConsumerRequestHeader}.
 *
 * @param group not blank
 */
public record QueryTopicsByConsumer(String group) implements HeaderRequest {
    public static final RequestSpec<QueryTopicsByConsumer> SPEC =
            HeaderMapper.spec(343, "QUERY_TOPICS_BY_CONSUMER", QueryTopicsByConsumer.class);
}
