package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/** LIST_QUOTAS (31122): all quotas of a broker. {@link Quota#decodeAll} reads the response's body. */
public record ListQuotas() implements Request {
    public static final RequestSpec<ListQuotas> SPEC =
            new RequestSpec<>(31_122, "LIST_QUOTAS", command -> new ListQuotas());

    @Override
    public RequestSpec<ListQuotas> spec() {
        return SPEC;
    }
}
