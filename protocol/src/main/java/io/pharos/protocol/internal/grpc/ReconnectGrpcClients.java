package io.pharos.protocol.internal.grpc;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * RECONNECT_GRPC_CLIENTS (31077): makes the clients of one endpoint open a new connection, which a load balancer may give to
 * another broker. Their open calls go on. A client that keeps returning is asked less and less often.
 *
 * <p>Responses: 0; 3 from Apache RocketMQ.
 *
 * @param endpoint as in {@link ListGrpcClients.Client}
 */
public record ReconnectGrpcClients(@Field(orElse = "") String endpoint) implements HeaderRequest {
    public static final RequestSpec<ReconnectGrpcClients> SPEC =
            HeaderMapper.spec(31_077, "RECONNECT_GRPC_CLIENTS", ReconnectGrpcClients.class);
}
