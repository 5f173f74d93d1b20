package io.pharos.broker.frontend.bridge;

import com.github.benmanes.caffeine.cache.Cache;
import io.pharos.broker.frontend.bridge.EnteringClients.Link;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import java.util.List;

/** The gRPC producers whose sends would fail without this replica, whatever the routes say. Thread-safe. */
public final class PinnedProducers {
    private final Cache<String, Link> links;

    PinnedProducers(Cache<String, Link> links) {
        this.links = links;
    }

    /** A producer has sent a message that it would send to no other broker. */
    public void add(String clientId, Link link) {
        links.put(clientId, link);
    }

    /** A client has called. Its heartbeats keep an idle producer in the list. */
    public void renew(String clientId, Link link) {
        links.asMap().replace(clientId, link);
    }

    void remove(String clientId) {
        links.invalidate(clientId);
    }

    /** Those that have not closed their connection. {@code endpoint} is this replica's. */
    public List<ListGrpcClients.Client> list(String endpoint) {
        return links.asMap().entrySet().stream()
                .filter(entry -> entry.getValue().mayReturn())
                .map(entry -> new ListGrpcClients.Client(
                        entry.getKey(), entry.getValue().address(), endpoint, false))
                .toList();
    }
}
