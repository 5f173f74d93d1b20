package io.pharos.broker.frontend.call;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The routes of this broker's own topics, for sends that must not depend on a name server. Thread-safe. */
final class RecentRoutes {
    private static final Duration REFRESH_AFTER = Duration.ofSeconds(1);
    private static final Duration MAX_AGE = Duration.ofSeconds(5);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(300);
    private static final int MAX_ROUTES = 10_000;

    private final BrokerCore core;
    private final AsyncLoadingCache<String, Optional<TopicRoute>> routes;

    RecentRoutes(BrokerCore core) {
        this.core = core;
        routes = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(core.clock()::monotonicNanos)
                .refreshAfterWrite(REFRESH_AFTER)
                .expireAfterWrite(MAX_AGE)
                .maximumSize(MAX_ROUTES)
                .buildAsync((topic, executor) -> lookUp(topic));
    }

    /** Completes at once for a topic in use. If no name server responds quickly, gives the last known route, if any. */
    CompletableFuture<Optional<TopicRoute>> of(String topic) {
        return routes.get(topic);
    }

    private CompletableFuture<Optional<TopicRoute>> lookUp(String topic) {
        CompletableFuture<Optional<TopicRoute>> route =
                core.cluster().route(topic).exceptionally(failure -> Optional.empty());
        Scheduler.Cancellation timeout = core.timer().schedule(LOOKUP_TIMEOUT, () -> route.complete(lastKnown(topic)));
        return route.whenComplete((known, failure) -> timeout.cancel());
    }

    private Optional<TopicRoute> lastKnown(String topic) {
        return core.cluster()
                .cachedRoute(topic)
                .exceptionally(failure -> Optional.empty())
                .getNow(Optional.empty());
    }
}
