package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_SYSTEM_TOPIC_LIST_FROM_NS (304): returns the names of clusters and brokers, which are topics too.
 *
 * <p>Responses: 0 with a topic list as the body. Source: Apache RocketMQ's {@code DefaultRequestProcessor}.
 */
public record GetSystemTopicList() implements Request {
    public static final RequestSpec<GetSystemTopicList> SPEC =
            HeaderMapper.spec(304, "GET_SYSTEM_TOPIC_LIST_FROM_NS", GetSystemTopicList.class);

    @Override
    public RequestSpec<GetSystemTopicList> spec() {
        return SPEC;
    }
}
