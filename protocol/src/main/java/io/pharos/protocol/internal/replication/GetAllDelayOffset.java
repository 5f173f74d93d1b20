package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/** GET_ALL_DELAY_OFFSET (45): the progress of the delay levels, which Apache RocketMQ's slaves poll. */
public record GetAllDelayOffset() implements Request {
    public static final RequestSpec<GetAllDelayOffset> SPEC =
            new RequestSpec<>(45, "GET_ALL_DELAY_OFFSET", command -> new GetAllDelayOffset());

    @Override
    public RequestSpec<GetAllDelayOffset> spec() {
        return SPEC;
    }
}
