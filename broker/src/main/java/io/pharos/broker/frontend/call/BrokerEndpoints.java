package io.pharos.broker.frontend.call;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.message.TopicTraits;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which masters the clients of a front end can use, for routes and sends alike. Thread-safe. */
public final class BrokerEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerEndpoints.class);
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration LIFETIME = Duration.ofSeconds(2);
    private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(1);
    private static final int MAX_CACHED = 10_000;
    private static final GetGrpcEndpoint.Answer NO_ENDPOINT = new GetGrpcEndpoint.Answer("", 0, "");

    private final BrokerCore core;
    private final Brokers brokers;
    private final LogLimiter noise;

    /** Empty if the broker did not respond. */
    private final AsyncCache<Key, Optional<Peer>> endpoints;

    /** Refreshed in the background, so that an unresponsive broker delays no send to another. */
    private final AsyncLoadingCache<Key, Boolean> excluded;

    private record Key(String address, String topic) {}

    private record Peer(GetGrpcEndpoint.Answer endpoint, TopicTraits topic, boolean hasRefused) {}

    /** Excludes a broker that refuses this one, as one of Apache RocketMQ with access control does. gRPC routes do not list it. */
    public BrokerEndpoints(BrokerCore core, Brokers brokers) {
        this(core, brokers, peer -> true);
    }

    /** For clients that have no routes. A broker that refuses this one stays in use, so that they get its refusal. */
    public static BrokerEndpoints reportingRefusals(BrokerCore core, Brokers brokers) {
        return new BrokerEndpoints(core, brokers, peer -> !peer.hasRefused);
    }

    private BrokerEndpoints(BrokerCore core, Brokers brokers, Predicate<Peer> mayExclude) {
        this.core = core;
        this.brokers = brokers;
        noise = new LogLimiter(core.clock(), "brokers without " + brokers.protocol(), Duration.ofMinutes(5), 5);
        endpoints = cache().expireAfterWrite(LIFETIME).buildAsync();
        excluded = cache().refreshAfterWrite(LIFETIME)
                .expireAfterAccess(MAX_IDLE_TIME)
                .buildAsync((key, executor) -> query(key)
                        .thenApply(answer -> answer.filter(mayExclude)
                                .filter(peer -> !isUsable(peer.endpoint))
                                .isPresent()));
    }

    private Caffeine<Object, Object> cache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(core.clock()::monotonicNanos)
                .maximumSize(MAX_CACHED);
    }

    /** Where a master serves gRPC; empty if clients cannot use it now. */
    public CompletableFuture<Optional<GetGrpcEndpoint.Answer>> of(String address, String topic) {
        return lookUp(new Key(address, topic)).thenApply(answer -> answer.filter(this::isUsable));
    }

    /** The names of a route's brokers from which the front end's consumers would never receive a message. */
    public CompletableFuture<Set<String>> excludedFrom(TopicRoute route, String topic) {
        List<CompletableFuture<Stream<String>>> names = route.queues().stream()
                .map(QueueData::brokerName)
                .flatMap(name -> Brokers.masterOf(route, name).filter(address -> !isOwn(address)).stream()
                        .map(address -> excluded.get(new Key(address, topic))
                                .thenApply(isExcluded -> isExcluded ? Stream.of(name) : Stream.<String>empty())))
                .toList();
        return CompletableFuture.allOf(names.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        all -> names.stream().flatMap(CompletableFuture::join).collect(Collectors.toSet()));
    }

    /** The traits of a topic, by this broker or else by a master of its route. Empty if none of them says. */
    public CompletableFuture<Optional<TopicTraits>> traitsOf(String topic) {
        TopicConfig own = core.topic(topic);
        if (own != null) {
            return CompletableFuture.completedFuture(Optional.of(TopicTraits.of(own)));
        }
        return brokers.recentRoute(topic).thenCompose(route -> {
            CompletableFuture<Optional<TopicTraits>> traits = CompletableFuture.completedFuture(Optional.empty());
            for (QueueData queues : route.map(TopicRoute::queues).orElse(List.of())) {
                Optional<String> master = Brokers.masterOf(route.orElseThrow(), queues.brokerName());
                traits = traits.thenCompose(known -> known.isPresent() || master.isEmpty()
                        ? CompletableFuture.completedFuture(known)
                        : query(new Key(master.get(), topic))
                                .thenApply(peer -> peer.filter(usable -> isUsable(usable.endpoint))
                                        .map(Peer::topic)));
            }
            return traits;
        });
    }

    /** Whether an address is this broker's. */
    public boolean isOwn(String address) {
        return address.equals(core.config().address());
    }

    /** A proxy forwards calls to any Pharos broker, also to one without a gRPC port. */
    private boolean isUsable(GetGrpcEndpoint.Answer endpoint) {
        return brokers.isProxy() ? !endpoint.equals(NO_ENDPOINT) : endpoint.port() > 0;
    }

    private CompletableFuture<Optional<GetGrpcEndpoint.Answer>> lookUp(Key wanted) {
        if (isOwn(wanted.address)) {
            return CompletableFuture.completedFuture(Optional.of(core.grpcEndpoint(wanted.topic)));
        }
        return query(wanted).thenApply(peer -> peer.map(Peer::endpoint));
    }

    private CompletableFuture<Optional<Peer>> query(Key wanted) {
        return endpoints.get(
                wanted,
                (key, executor) -> core.cluster()
                        .callAsBroker(key.address, new GetGrpcEndpoint(key.topic), TIMEOUT)
                        .handle((response, failure) -> decode(key, response, failure)));
    }

    private Optional<Peer> decode(Key key, @Nullable Command response, @Nullable Throwable failure) {
        Optional<GetGrpcEndpoint.Answer> answer = Optional.ofNullable(response)
                .map(received -> received.code() == ResponseCode.SUCCESS
                        ? GetGrpcEndpoint.Answer.from(received.ext())
                        : NO_ENDPOINT);
        if (answer.filter(this::isUsable).isEmpty() && noise.allows()) {
            LOG.warn(
                    "{} clients cannot use a broker of this topic broker=[{}] topic=[{}] reason=[{}]",
                    brokers.protocol(),
                    Quoted.bounded(key.address),
                    key.topic,
                    response == null
                            ? String.valueOf(failure)
                            : Quoted.bounded(
                                    Objects.requireNonNullElse(response.remark(), "its grpcServerPort is not set")));
        }
        return Optional.ofNullable(response).map(received -> {
            GetGrpcEndpoint.Answer endpoint = answer.orElseThrow();
            boolean hasRefused = received.code() != ResponseCode.SUCCESS
                    && received.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
            return new Peer(endpoint, TopicTraits.from(key.topic, endpoint.messageType(), received.ext()), hasRefused);
        });
    }
}
