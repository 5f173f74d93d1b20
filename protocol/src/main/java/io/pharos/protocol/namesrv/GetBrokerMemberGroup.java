package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_BROKER_MEMBER_GROUP (901): returns the members of a broker group.
 *
 * <p>Responses: 0 with the group as the body. Source: Apache RocketMQ's {@code GetBrokerMemberGroupRequestHeader}.
 *
 * @param clusterName not blank
 * @param brokerName not blank
 */
public record GetBrokerMemberGroup(String clusterName, String brokerName) implements HeaderRequest {
    public static final RequestSpec<GetBrokerMemberGroup> SPEC =
            HeaderMapper.spec(901, "GET_BROKER_MEMBER_GROUP", GetBrokerMemberGroup.class);
}
