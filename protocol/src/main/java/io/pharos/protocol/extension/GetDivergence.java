package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_DIVERGENCE (31005): returns the status of a name server's peers, and the brokers that only one side sees. An
 * extension.
 *
 * <p>Responses: 0 with a {@link PeerReport} as the body.
 */
public record GetDivergence() implements Request {
    public static final RequestSpec<GetDivergence> SPEC =
            HeaderMapper.spec(31_005, "GET_DIVERGENCE", GetDivergence.class);

    @Override
    public RequestSpec<GetDivergence> spec() {
        return SPEC;
    }
}
