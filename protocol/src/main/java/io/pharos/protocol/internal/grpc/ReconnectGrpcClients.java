package io.pharos.protocol.internal.grpc;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.Objects;

/**
 * RECONNECT_GRPC_CLIENTS (31077): makes the clients of one endpoint open a new connection, which a load balancer may give to
 * another broker. Their open calls go on. A client that keeps returning is asked less and less often.
 *
 * <p>Responses: 0; 3 from Apache RocketMQ and Pharos 1.1.0.
 *
 * @param endpoint as in {@link ListGrpcClients.Client}
 */
public record ReconnectGrpcClients(String endpoint) implements Request {
    public static final RequestSpec<ReconnectGrpcClients> SPEC = new RequestSpec<>(
            31_077,
            "RECONNECT_GRPC_CLIENTS",
            command -> new ReconnectGrpcClients(
                    Objects.requireNonNullElse(command.ext().get("endpoint"), "")));

    @Override
    public RequestSpec<ReconnectGrpcClients> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("endpoint", endpoint);
    }
}
