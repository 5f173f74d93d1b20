package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_ALL_CONSUMER_OFFSET (43): a slave requests the offsets of all groups. Responses: 0 with {@link ConsumerOffsets}
 * in the body.
 */
public record GetAllConsumerOffset() implements Request {
    public static final RequestSpec<GetAllConsumerOffset> SPEC =
            new RequestSpec<>(43, "GET_ALL_CONSUMER_OFFSET", GetAllConsumerOffset::decode);

    private static GetAllConsumerOffset decode(Command command) {
        return new GetAllConsumerOffset();
    }

    @Override
    public RequestSpec<GetAllConsumerOffset> spec() {
        return SPEC;
    }
}
