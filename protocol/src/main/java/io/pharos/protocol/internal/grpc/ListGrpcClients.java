package io.pharos.protocol.internal.grpc;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * LIST_GRPC_CLIENTS (31076): the gRPC clients for which one replica is the entry to the cluster, and the producers that call it
 * whatever the routes say. In {@code PROXY} mode the former are all that call it, and in {@code DIRECT} mode those that query
 * their routes there.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ.
 */
public record ListGrpcClients() implements HeaderRequest {
    public static final RequestSpec<ListGrpcClients> SPEC =
            HeaderMapper.spec(31_076, "LIST_GRPC_CLIENTS", ListGrpcClients.class);

    /**
     * A client.
     *
     * @param endpoint what it is configured with: {@code host:port}, or a sorted list with semicolons; empty until it says so. For a client of the HTTP API, it is a URL without a path
     * @param local whether that is this replica's port on a loopback address, which means another broker on another host
     */
    public record Client(String clientId, String address, String endpoint, boolean local) {}

    private record Endpoint(String address) {}

    private record Body(List<Endpoint> endpoints, List<Client> clients, List<Client> pinned) {}

    /**
     * The body of the response.
     *
     * @param endpoints where the replica advertises gRPC, as {@code host:port}
     * @param pinned the producers that call this replica whatever the routes say, each with the replica's first endpoint
     */
    public record Answer(List<String> endpoints, List<Client> clients, List<Client> pinned) {
        private static final JsonMapper JSON = JsonMapper.STRICT.sorted(type -> type != Body.class);

        public byte[] encode() {
            return JSON.encode(new Body(endpoints.stream().map(Endpoint::new).toList(), clients, pinned));
        }

        public static Answer decode(ByteBuffer body) {
            Body read = JSON.decode("gRPC clients", body, Body.class);
            return new Answer(read.endpoints.stream().map(Endpoint::address).toList(), read.clients, read.pinned);
        }
    }
}
