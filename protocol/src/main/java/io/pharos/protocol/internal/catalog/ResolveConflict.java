package io.pharos.protocol.internal.catalog;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * RESOLVE_CONFLICT (31273): a master applies or declines a missed change that waits for an operator. An extension.
 *
 * <p>Responses: 0 once it has begun, and {@link GetCatalogStatus} lists what is left; 29 if no such change waits.
 *
 * @param isGroup whether the name is that of a consumer group, and not of a topic
 * @param stamp that of the {@link GetCatalogStatus.Conflict} which the operator has seen
 * @param keep whether the broker group keeps what the change would destroy
 */
public record ResolveConflict(boolean isGroup, String name, long stamp, boolean keep) implements HeaderRequest {
    public static final RequestSpec<ResolveConflict> SPEC =
            HeaderMapper.spec(31_273, "RESOLVE_CONFLICT", ResolveConflict.class);
}
