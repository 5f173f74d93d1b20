package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_KVLIST_BY_NAMESPACE (219): returns all pairs of a namespace.
 *
 * <p>Responses: 0 with a table as the body, or 22 when the namespace is not known. Source: Apache RocketMQ's
 * {@code GetKVListByNamespaceRequestHeader}.
 *
 * @param namespace not blank
 */
public record GetKvListByNamespace(String namespace) implements HeaderRequest {
    public static final RequestSpec<GetKvListByNamespace> SPEC =
            HeaderMapper.spec(219, "GET_KVLIST_BY_NAMESPACE", GetKvListByNamespace.class);
}
