package io.pharos.grpc.internal;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which masters gRPC clients can use, for routes and sends alike. Thread-safe. */
final class BrokerEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerEndpoints.class);
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration LIFETIME = Duration.ofSeconds(2);
    private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(1);
    private static final int MAX_CACHED = 10_000;
    private static final GetGrpcEndpoint.Answer NO_ENDPOINT = new GetGrpcEndpoint.Answer("", 0, "");

    private final BrokerCore core;
    private final boolean proxy;
    private final LogLimiter noise;

    /** Empty if the broker did not respond. */
    private final AsyncCache<Key, Optional<GetGrpcEndpoint.Answer>> endpoints;

    /** Refreshed in the background, so that an unresponsive broker delays no send to another. */
    private final AsyncLoadingCache<Key, Boolean> excluded;

    private record Key(String address, String topic) {}

    BrokerEndpoints(BrokerCore core, Brokers brokers) {
        this.core = core;
        proxy = brokers.isProxy();
        noise = new LogLimiter(core.clock(), "brokers without gRPC", Duration.ofMinutes(5), 5);
        endpoints = cache().expireAfterWrite(LIFETIME).buildAsync();
        excluded = cache().refreshAfterWrite(LIFETIME)
                .expireAfterAccess(MAX_IDLE_TIME)
                .buildAsync((key, executor) ->
                        lookUp(key).thenApply(answer -> answer.isPresent() && !isUsable(answer.get())));
    }

    private Caffeine<Object, Object> cache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(core.clock()::monotonicNanos)
                .maximumSize(MAX_CACHED);
    }

    /** Where a master serves gRPC; empty if clients cannot use it now. */
    CompletableFuture<Optional<GetGrpcEndpoint.Answer>> of(String address, String topic) {
        return lookUp(new Key(address, topic)).thenApply(answer -> answer.filter(this::isUsable));
    }

    /** The names of a route's brokers from which gRPC consumers would never receive a message. */
    CompletableFuture<Set<String>> excludedFrom(TopicRoute route, String topic) {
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

    boolean isOwn(String address) {
        return address.equals(core.config().address());
    }

    /** A proxy forwards calls to any Pharos broker, also to one without a gRPC port. */
    private boolean isUsable(GetGrpcEndpoint.Answer endpoint) {
        return proxy ? !endpoint.equals(NO_ENDPOINT) : endpoint.port() > 0;
    }

    private CompletableFuture<Optional<GetGrpcEndpoint.Answer>> lookUp(Key wanted) {
        if (isOwn(wanted.address)) {
            return CompletableFuture.completedFuture(Optional.of(core.grpcEndpoint(wanted.topic)));
        }
        return endpoints.get(
                wanted,
                (key, executor) -> core.cluster()
                        .callAsBroker(key.address, new GetGrpcEndpoint(key.topic), TIMEOUT)
                        .handle((response, failure) -> decode(key, response, failure)));
    }

    private Optional<GetGrpcEndpoint.Answer> decode(Key key, @Nullable Command response, @Nullable Throwable failure) {
        Optional<GetGrpcEndpoint.Answer> answer = Optional.ofNullable(response)
                .map(received -> received.code() == ResponseCode.SUCCESS
                        ? GetGrpcEndpoint.Answer.from(received.ext())
                        : NO_ENDPOINT);
        if (answer.filter(this::isUsable).isEmpty() && noise.allows()) {
            LOG.warn(
                    "gRPC clients cannot use a broker of this topic broker=[{}] topic=[{}] reason=[{}]",
                    Quoted.bounded(key.address),
                    key.topic,
                    response == null
                            ? String.valueOf(failure)
                            : Quoted.bounded(
                                    Objects.requireNonNullElse(response.remark(), "its grpcServerPort is not set")));
        }
        return answer;
    }
}
