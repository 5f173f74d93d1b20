package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_HAS_UNIT_SUB_TOPIC_LIST (312): returns the topics with a unit subscription.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code DefaultRequestProcessor}.
 */
public record GetHasUnitSubTopicList() implements Request {
    public static final RequestSpec<GetHasUnitSubTopicList> SPEC =
            HeaderMapper.spec(312, "GET_HAS_UNIT_SUB_TOPIC_LIST", GetHasUnitSubTopicList.class);

    @Override
    public RequestSpec<GetHasUnitSubTopicList> spec() {
        return SPEC;
    }
}
