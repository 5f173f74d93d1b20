package io.pharos.broker.frontend.bridge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import io.pharos.protocol.internal.grpc.ReconnectGrpcClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The gRPC clients for which this replica is the entry to the cluster, so that a drain can wait for them. Thread-safe. */
public final class EnteringClients {
    /** The SDKs query their routes every 30 s. */
    private static final Duration LIFETIME = Duration.ofSeconds(70);

    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_CLIENTS = 10_000;
    private static final int MAX_ENDPOINT_CHARS = 512;

    private final Clock clock;
    private final Cache<String, Client> clients;
    private final PinnedProducers pinned;

    /** A client's connection. */
    public interface Link {
        /** The client's {@code ip:port}. */
        String address();

        /** False once the client has closed it of its own accord. */
        boolean mayReturn();

        /** Makes the client open a new connection for its further calls. Returns false if it was told so before. */
        boolean reconnect();
    }

    private static final class Client {
        volatile Link link;
        volatile String endpoint = "";
        volatile boolean local;
        long pauseNanos;
        long askedNanos;

        Client(Link link) {
            this.link = link;
        }
    }

    public EnteringClients(Clock clock) {
        this.clock = clock;
        clients = byClientId(clock);
        pinned = new PinnedProducers(byClientId(clock));
    }

    private static <T> Cache<String, T> byClientId(Clock clock) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterAccess(LIFETIME)
                .maximumSize(MAX_CLIENTS)
                .build();
    }

    /** The producers that depend on this replica, wherever they enter. */
    public PinnedProducers pinned() {
        return pinned;
    }

    /** A client has called. */
    public void entered(String clientId, Link link) {
        clients.get(clientId, id -> new Client(link)).link = link;
    }

    /** A client has called, and has named its endpoint; see {@link ListGrpcClients.Client}. */
    public void entered(String clientId, Link link, String endpoint, boolean local) {
        Client client = clients.get(clientId, id -> new Client(link));
        client.link = link;
        client.endpoint = endpoint.substring(0, Math.min(endpoint.length(), MAX_ENDPOINT_CHARS));
        client.local = local;
    }

    /** A client has shut down. */
    public void left(String clientId) {
        clients.invalidate(clientId);
        pinned.remove(clientId);
    }

    /** Those that have called lately, and have not closed their connection. */
    public List<ListGrpcClients.Client> list() {
        List<ListGrpcClients.Client> all = new ArrayList<>();
        clients.asMap().forEach((id, client) -> {
            if (client.link.mayReturn()) {
                all.add(new ListGrpcClients.Client(id, client.link.address(), client.endpoint, client.local));
            }
        });
        return all;
    }

    /** See {@link ReconnectGrpcClients}. */
    public synchronized void reconnect(String endpoint) {
        long now = clock.monotonicNanos();
        for (Client client : clients.asMap().values()) {
            boolean isDue = client.pauseNanos == 0 || now - client.askedNanos >= client.pauseNanos;
            if (client.endpoint.equals(endpoint) && isDue && client.link.reconnect()) {
                client.askedNanos = now;
                client.pauseNanos = Math.min(MAX_PAUSE_NANOS, Math.max(FIRST_PAUSE_NANOS, 2 * client.pauseNanos));
            }
        }
    }
}
