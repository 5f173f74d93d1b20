package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST (313): returns the topics outside units that have a unit subscription.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code DefaultRequestProcessor}.
 */
public record GetHasUnitSubUnunitTopicList() implements Request {
    public static final RequestSpec<GetHasUnitSubUnunitTopicList> SPEC =
            HeaderMapper.spec(313, "GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST", GetHasUnitSubUnunitTopicList.class);

    @Override
    public RequestSpec<GetHasUnitSubUnunitTopicList> spec() {
        return SPEC;
    }
}
