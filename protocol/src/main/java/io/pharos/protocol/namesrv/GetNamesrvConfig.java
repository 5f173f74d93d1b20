package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_NAMESRV_CONFIG (319): returns the effective configuration.
 *
 * <p>Responses: 0 with lines {@code key=value} as the body. Source: Apache RocketMQ's {@code DefaultRequestProcessor}.
 */
public record GetNamesrvConfig() implements Request {
    public static final RequestSpec<GetNamesrvConfig> SPEC =
            HeaderMapper.spec(319, "GET_NAMESRV_CONFIG", GetNamesrvConfig.class);

    @Override
    public RequestSpec<GetNamesrvConfig> spec() {
        return SPEC;
    }
}
