package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_BROKER_CLUSTER_INFO (106): returns all clusters and brokers.
 *
 * <p>Responses: 0 with both tables as the body. Source: Apache RocketMQ's {@code DefaultRequestProcessor}.
 */
public record GetBrokerClusterInfo() implements Request {
    public static final RequestSpec<GetBrokerClusterInfo> SPEC =
            new RequestSpec<>(106, "GET_BROKER_CLUSTER_INFO", GetBrokerClusterInfo::decode);

    private static GetBrokerClusterInfo decode(Command ignored) {
        return new GetBrokerClusterInfo();
    }

    @Override
    public RequestSpec<GetBrokerClusterInfo> spec() {
        return SPEC;
    }
}
