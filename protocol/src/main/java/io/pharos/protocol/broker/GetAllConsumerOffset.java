package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * GET_ALL_CONSUMER_OFFSET (43): a slave requests the offsets of all groups. Responses: 0 with {@link ConsumerOffsets}
 * in the body.
 */
public record GetAllConsumerOffset() implements Request {
    public static final RequestSpec<GetAllConsumerOffset> SPEC =
            HeaderMapper.spec(43, "GET_ALL_CONSUMER_OFFSET", GetAllConsumerOffset.class);

    @Override
    public RequestSpec<GetAllConsumerOffset> spec() {
        return SPEC;
    }
}
