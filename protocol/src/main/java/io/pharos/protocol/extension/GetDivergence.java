package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_DIVERGENCE (31005): returns the status of a name server's peers, and the brokers that only one side sees. An
 * extension.
 *
 * <p>Responses: 0 with a {@link FellowReport} as the body.
 */
public record GetDivergence() implements Request {
    public static final RequestSpec<GetDivergence> SPEC =
            new RequestSpec<>(31_005, "GET_DIVERGENCE", GetDivergence::decode);

    private static GetDivergence decode(Command ignored) {
        return new GetDivergence();
    }

    @Override
    public RequestSpec<GetDivergence> spec() {
        return SPEC;
    }
}
