package io.pharos.protocol.internal.roster;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_BROKER_ROSTER (31006): lists the broker groups that have ever registered with a name server. The body is a {@link BrokerRoster}.
 *
 * <p>The response's field {@code refused} has a line {@code ID ADDRESS NAME} for each outdated broker that has tried to
 * register in the last 90 s.
 */
public record GetBrokerRoster() implements Request {
    public static final RequestSpec<GetBrokerRoster> SPEC =
            new RequestSpec<>(31_006, "GET_BROKER_ROSTER", command -> new GetBrokerRoster());

    @Override
    public RequestSpec<GetBrokerRoster> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }
}
