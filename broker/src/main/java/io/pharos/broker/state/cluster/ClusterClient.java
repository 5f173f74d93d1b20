package io.pharos.broker.state.cluster;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.AbsentGroup;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks up topic routes and calls other brokers. It has no threads or connections before its first use. Thread-safe. */
public final class ClusterClient implements AutoCloseable {
    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(1);
    private static final long REFRESH_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_CACHED_ROUTES = 10_000;

    /** Outlasts the time for which callers keep the result of a lookup. */
    private static final Duration OUTAGE_MEMORY = Duration.ofSeconds(10);

    private final RemotingClientConfig config;
    private final Supplier<List<String>> nameServers;
    private final @Nullable Supplier<Credential> credential;
    private final Clock clock;
    private final Scheduler timer;
    private final Cache<String, Known> routes = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_CACHED_ROUTES)
            .build();

    /** By topic, what was down at a recent lookup. */
    private final Cache<String, Outage> outages;

    /** When a name server last failed to respond. */
    private final Map<String, Long> failedNanos = new ConcurrentHashMap<>();

    private @Nullable RemotingClient client;
    private boolean closed;

    private record Known(TopicRoute route, long checkedNanos) {}

    private enum Outage {
        BROKER_GROUP,
        NAME_SERVERS
    }

    /**
     * Creates the client.
     *
     * @param nameServers addresses in the order in which to query them
     * @param credential that the broker signs its own requests with; null for none
     */
    public ClusterClient(
            RemotingClientConfig config,
            Supplier<List<String>> nameServers,
            @Nullable Supplier<Credential> credential,
            Clock clock,
            Scheduler timer) {
        this.config = config;
        this.nameServers = nameServers;
        this.credential = credential;
        this.clock = clock;
        this.timer = timer;
        outages = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(OUTAGE_MEMORY)
                .maximumSize(MAX_CACHED_ROUTES)
                .build();
    }

    /** Queries the name servers for a route. If none responds, the last known route is used. Empty if there is none. */
    public CompletableFuture<Optional<TopicRoute>> route(String topic) {
        return queryRoute(topic, responsiveFirst(), 0, false, any -> true);
    }

    /** A route that was used lately, which is refreshed in the background; else as {@link #route}. */
    public CompletableFuture<Optional<TopicRoute>> cachedRoute(String topic) {
        Known known = routes.getIfPresent(topic);
        if (known == null) {
            return route(topic);
        }
        long now = clock.monotonicNanos();
        if (now - known.checkedNanos > REFRESH_NANOS
                && routes.asMap().replace(topic, known, new Known(known.route, now))) {
            CompletableFuture<Optional<TopicRoute>> fresh = route(topic);
            if (now - known.checkedNanos > MAX_AGE_NANOS) {
                return fresh;
            }
        }
        return CompletableFuture.completedFuture(Optional.of(known.route));
    }

    /**
     * As {@link #cachedRoute}, but replaces an unusable route if any name server has a usable one. A name server that is
     * being added or removed lists only some of the brokers.
     */
    public CompletableFuture<Optional<TopicRoute>> usableRoute(String topic, Predicate<TopicRoute> usable) {
        return cachedRoute(topic)
                .thenCompose(cached -> cached.isEmpty() || usable.test(cached.get())
                        ? CompletableFuture.completedFuture(cached)
                        : queryRoute(topic, responsiveFirst(), 0, false, usable));
    }

    /** Whether a broker group of a topic, or every name server, was down at a recent lookup. A topic without a route may then exist. */
    public boolean hasOutage(String topic) {
        return outages.getIfPresent(topic) != null;
    }

    /** Whether the broker has any name server. */
    public boolean hasNameServers() {
        return !nameServers.get().isEmpty();
    }

    /** Each name server of a lost region would otherwise cost every lookup a timeout. */
    private List<String> responsiveFirst() {
        long now = clock.monotonicNanos();
        failedNanos.values().removeIf(failed -> now - failed > MAX_AGE_NANOS);
        Set<String> failed = Set.copyOf(failedNanos.keySet());
        return nameServers.get().stream()
                .sorted(Comparator.comparing(failed::contains))
                .toList();
    }

    private CompletableFuture<Optional<TopicRoute>> queryRoute(
            String topic, List<String> servers, int next, boolean unknown, Predicate<TopicRoute> usable) {
        if (next == servers.size()) {
            if (unknown) {
                routes.invalidate(topic);
                outages.asMap().remove(topic, Outage.NAME_SERVERS);
            } else if (!servers.isEmpty() && routes.getIfPresent(topic) == null) {
                outages.asMap().merge(topic, Outage.NAME_SERVERS, (known, added) -> known);
            }
            return CompletableFuture.completedFuture(
                    Optional.ofNullable(routes.getIfPresent(topic)).map(Known::route));
        }
        Request query = Networks.withField(new GetRouteInfo(topic, true, false, null), Slots.FOLLOWER_FIELD, "true");
        return callAsBroker(servers.get(next), query, ROUTE_TIMEOUT)
                .handle((response, failure) -> Optional.ofNullable(response))
                .thenCompose(received -> {
                    Command response = received.orElse(null);
                    if (response == null) {
                        failedNanos.put(servers.get(next), clock.monotonicNanos());
                    } else if (response.ext().get(AbsentGroup.OUTAGE_FIELD) != null) {
                        outages.put(topic, Outage.BROKER_GROUP);
                    }
                    if (response == null || response.code() != ResponseCode.SUCCESS) {
                        boolean absent = response != null && response.code() == ResponseCode.TOPIC_NOT_EXIST;
                        return queryRoute(topic, servers, next + 1, unknown || absent, usable);
                    }
                    TopicRoute route = RouteCodec.decode(response.body());
                    if (route.reservedQueues().values().stream().anyMatch(count -> count > 0)) {
                        outages.put(topic, Outage.BROKER_GROUP);
                    }
                    outages.asMap().remove(topic, Outage.NAME_SERVERS);
                    if (!usable.test(route)) {
                        return queryRoute(topic, servers, next + 1, false, usable);
                    }
                    routes.put(topic, new Known(route, clock.monotonicNanos()));
                    return CompletableFuture.completedFuture(Optional.of(route));
                });
    }

    /** Calls a server with the broker's own credential. */
    public CompletableFuture<Command> callAsBroker(String address, Request request, Duration timeout) {
        return call(address, credential == null ? request : new SignedRequest(request, credential.get()), timeout);
    }

    public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
        try {
            return client().call(address, request, timeout);
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private synchronized RemotingClient client() throws IOException {
        if (closed) {
            throw new IOException("the broker is stopping");
        }
        if (client == null) {
            client = new RemotingClient("cluster", config, clock, timer);
        }
        return client;
    }

    @Override
    public void close() {
        RemotingClient started;
        synchronized (this) {
            closed = true;
            started = client;
        }
        if (started != null) {
            started.close();
        }
    }

    public List<String> nameServers() {
        return nameServers.get();
    }
}
