package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_UNIT_TOPIC_LIST (311): returns the topics of units.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code DefaultRequestProcessor}.
 */
public record GetUnitTopicList() implements Request {
    public static final RequestSpec<GetUnitTopicList> SPEC =
            HeaderMapper.spec(311, "GET_UNIT_TOPIC_LIST", GetUnitTopicList.class);

    @Override
    public RequestSpec<GetUnitTopicList> spec() {
        return SPEC;
    }
}
