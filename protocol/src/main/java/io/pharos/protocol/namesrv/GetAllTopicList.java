package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_ALL_TOPIC_LIST_FROM_NAMESERVER (206): returns the names of all topics.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code DefaultRequestProcessor}.
 */
public record GetAllTopicList() implements Request {
    public static final RequestSpec<GetAllTopicList> SPEC =
            HeaderMapper.spec(206, "GET_ALL_TOPIC_LIST_FROM_NAMESERVER", GetAllTopicList.class);

    @Override
    public RequestSpec<GetAllTopicList> spec() {
        return SPEC;
    }
}
