package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * LIST_FENCES (31003): lists the active fences with their operator, start time and reason. An extension.
 *
 * <p>Responses: 0 with a {@link DecisionList} as the body, which has no lifted and no expired fences.
 *
 * <p>The JSON has {@code now} and {@code decisions}, sorted by cluster, broker and topic. A decision has {@code stamp},
 * {@code fenced}, {@code since} and the operator's {@code address}, and may have {@code topic}, {@code cluster},
 * {@code brokerName}, {@code credential}, {@code reason} and {@code expiresAt}. The times are the name server's. A
 * {@code stamp} is {@code millis-counter-node}, and orders the records of one key as number, number and text.
 */
public record ListFences() implements Request {
    public static final RequestSpec<ListFences> SPEC = HeaderMapper.spec(31_003, "LIST_FENCES", ListFences.class);

    @Override
    public RequestSpec<ListFences> spec() {
        return SPEC;
    }
}
