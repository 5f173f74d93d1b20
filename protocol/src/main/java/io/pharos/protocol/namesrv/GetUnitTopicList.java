package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_UNIT_TOPIC_LIST (311): returns the topics of units.
 *
 * <p>Responses: 0 with a topic list as the body, or 1 when that is disabled. Source: Apache RocketMQ's
 * {@code DefaultRequestProcessor}.
 */
public record GetUnitTopicList() implements Request {
    public static final RequestSpec<GetUnitTopicList> SPEC =
            new RequestSpec<>(311, "GET_UNIT_TOPIC_LIST", GetUnitTopicList::decode);

    private static GetUnitTopicList decode(Command ignored) {
        return new GetUnitTopicList();
    }

    @Override
    public RequestSpec<GetUnitTopicList> spec() {
        return SPEC;
    }
}
