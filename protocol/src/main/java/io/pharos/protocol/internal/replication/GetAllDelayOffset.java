package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/** GET_ALL_DELAY_OFFSET (45): the progress of the delay levels, which Apache RocketMQ's slaves poll. */
public record GetAllDelayOffset() implements HeaderRequest {
    public static final RequestSpec<GetAllDelayOffset> SPEC =
            HeaderMapper.spec(45, "GET_ALL_DELAY_OFFSET", GetAllDelayOffset.class);
}
