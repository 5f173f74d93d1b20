package io.pharos.protocol.internal.grpc;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.json.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * LIST_GRPC_CLIENTS (31076): the gRPC clients for which one replica is the entry to the cluster. In {@code PROXY} mode those
 * are all that call it, and in {@code DIRECT} mode those that query their routes there.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ and Pharos 1.1.0.
 */
public record ListGrpcClients() implements Request {
    public static final RequestSpec<ListGrpcClients> SPEC =
            new RequestSpec<>(31_076, "LIST_GRPC_CLIENTS", command -> new ListGrpcClients());

    /**
     * A client.
     *
     * @param endpoint what it is configured with: {@code host:port}, or a sorted list with semicolons; empty until it says so
     * @param local whether that is this replica's port on a loopback address, which means another broker on another host
     */
    public record Client(String clientId, String address, String endpoint, boolean local) {}

    /**
     * The body of the response.
     *
     * @param endpoints where the replica advertises gRPC, as {@code host:port}
     */
    public record Answer(List<String> endpoints, List<Client> clients) {
        public byte[] encode() {
            return new Rows()
                    .add("endpoints", endpoints, endpoint -> Map.of("address", endpoint))
                    .add(
                            "clients",
                            clients,
                            client -> Map.of(
                                    "clientId",
                                    client.clientId,
                                    "address",
                                    client.address,
                                    "endpoint",
                                    client.endpoint,
                                    "local",
                                    client.local))
                    .encode();
        }

        public static Answer decode(ByteBuffer body) {
            Rows rows = Rows.decode("gRPC clients", body);
            return new Answer(
                    rows.get("endpoints", row -> row.text("address")),
                    rows.get(
                            "clients",
                            row -> new Client(
                                    row.text("clientId"),
                                    row.text("address"),
                                    row.text("endpoint"),
                                    row.flag("local"))));
        }
    }

    @Override
    public RequestSpec<ListGrpcClients> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }
}
