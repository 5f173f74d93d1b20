package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_SYSTEM_TOPIC_LIST_FROM_BROKER (305): the names of the broker's system topics.
 *
 * <p>Responses: 0 with a {@link io.pharos.protocol.route.TopicList} as the body. Source: Apache RocketMQ's
 * {@code AdminBrokerProcessor}.
 */
public record GetSystemTopics() implements Request {
    public static final RequestSpec<GetSystemTopics> SPEC =
            HeaderMapper.spec(305, "GET_SYSTEM_TOPIC_LIST_FROM_BROKER", GetSystemTopics.class);

    @Override
    public RequestSpec<GetSystemTopics> spec() {
        return SPEC;
    }
}
