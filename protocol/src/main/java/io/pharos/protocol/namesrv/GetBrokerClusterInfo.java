package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_BROKER_CLUSTER_INFO (106): returns all clusters and brokers.
 *
 * <p>Responses: 0 with both tables as the body. Source: Apache RocketMQ's {@code DefaultRequestProcessor}.
 */
public record GetBrokerClusterInfo() implements Request {
    public static final RequestSpec<GetBrokerClusterInfo> SPEC =
            HeaderMapper.spec(106, "GET_BROKER_CLUSTER_INFO", GetBrokerClusterInfo.class);

    @Override
    public RequestSpec<GetBrokerClusterInfo> spec() {
        return SPEC;
    }
}
