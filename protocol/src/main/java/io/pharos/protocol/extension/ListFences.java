package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * LIST_FENCES (31003): lists the active fences with their operator, start time and reason. An extension.
 *
 * <p>Responses: 0 with a {@link DecisionList} as the body, which has no lifted and no expired fences.
 */
public record ListFences() implements Request {
    public static final RequestSpec<ListFences> SPEC = HeaderMapper.spec(31_003, "LIST_FENCES", ListFences.class);

    @Override
    public RequestSpec<ListFences> spec() {
        return SPEC;
    }
}
