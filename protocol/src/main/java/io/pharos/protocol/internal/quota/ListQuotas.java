package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * LIST_QUOTAS (31122): the quotas of a broker. {@link Quota#decodeAll} reads the response's body.
 *
 * @param withGroups whether to include those of consumer groups
 */
public record ListQuotas(boolean withGroups) implements HeaderRequest {
    public static final RequestSpec<ListQuotas> SPEC = HeaderMapper.spec(31_122, "LIST_QUOTAS", ListQuotas.class);

    /** Lists all quotas. */
    public ListQuotas() {
        this(true);
    }
}
