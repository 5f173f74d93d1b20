package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_BROKER_RUNTIME_INFO (28): the runtime statistics that {@code mqadmin brokerStatus} and dashboards show.
 *
 * <p>Responses: 0 with a {@link io.pharos.protocol.route.KvTable} as the body. Source: Apache RocketMQ's
 * {@code AdminBrokerProcessor}.
 */
public record GetBrokerRuntimeInfo() implements Request {
    public static final RequestSpec<GetBrokerRuntimeInfo> SPEC =
            HeaderMapper.spec(28, "GET_BROKER_RUNTIME_INFO", GetBrokerRuntimeInfo.class);

    @Override
    public RequestSpec<GetBrokerRuntimeInfo> spec() {
        return SPEC;
    }
}
