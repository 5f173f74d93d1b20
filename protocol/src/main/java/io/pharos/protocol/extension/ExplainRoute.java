package io.pharos.protocol.extension;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * EXPLAIN_ROUTE (31020): explains the response to a route query (105). An extension.
 *
 * <p>Responses: 0 with a {@link RouteExplanation} as the body, also if no broker has the topic.
 *
 * @param topic name, not blank
 * @param clientAddress {@code ip} or {@code ip:port} of the client whose query to explain; null for a client that is
 *     allowed to query
 * @param zone the zone that the client requests; null for none
 */
public record ExplainRoute(
        String topic,
        @Nullable String clientAddress,
        @Nullable String zone) implements HeaderRequest {
    public static final RequestSpec<ExplainRoute> SPEC = HeaderMapper.spec(31_020, "EXPLAIN_ROUTE", ExplainRoute.class);
}
