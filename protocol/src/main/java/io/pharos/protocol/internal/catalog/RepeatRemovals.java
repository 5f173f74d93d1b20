package io.pharos.protocol.internal.catalog;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * REPEAT_REMOVALS (31272): a drained or removed group repeats the deletions and purges that have waited for its operator. An extension. Idempotent.
 *
 * <p>Responses: 0 once it has begun. {@link GetCatalogStatus} lists what is left.
 */
public record RepeatRemovals() implements Request {

    public static final RequestSpec<RepeatRemovals> SPEC =
            new RequestSpec<>(31_272, "REPEAT_REMOVALS", command -> new RepeatRemovals());

    @Override
    public RequestSpec<RepeatRemovals> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }
}
