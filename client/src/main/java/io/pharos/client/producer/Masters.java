package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Route;
import io.pharos.protocol.frame.Quoted;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the masters of some topics, also those that accept no more sends. Thread-safe. */
final class Masters {
    private final ClientContext context;
    private final Map<String, Tracked> topics = new ConcurrentHashMap<>();

    private final class Tracked {
        final CompletableFuture<Route> first = new CompletableFuture<>();
        final Scheduler.Cancellation watch;
        volatile CompletableFuture<Route> route = first;
        volatile long usedNanos;
        volatile boolean isKept;

        Tracked(String topic) {
            watch = context.routes().watch(topic, update -> {
                route = CompletableFuture.completedFuture(update);
                first.complete(update);
            });
        }
    }

    Masters(ClientContext context) {
        this.context = context;
    }

    /** Tracks a topic until the close, by its name on the wire. */
    synchronized void keep(String topic) {
        use(topic).isKept = true;
    }

    private synchronized Tracked use(String topic) {
        Tracked tracked = topics.computeIfAbsent(topic, Tracked::new);
        tracked.usedNanos = context.clock().monotonicNanos();
        return tracked;
    }

    /** Stops tracking the topics that were last used before a time. */
    synchronized void releaseUnusedSince(long nanos) {
        topics.values().removeIf(tracked -> {
            boolean isUnused = !tracked.isKept && tracked.usedNanos - nanos < 0;
            if (isUnused) {
                tracked.watch.cancel();
            }
            return isUnused;
        });
    }

    /** A topic's current or first route, which is tracked for a while. Fails with a {@link PharosException}. */
    CompletableFuture<Route> route(String topic) {
        CompletableFuture<Route> route = use(topic).route.copy();
        if (!route.isDone()) {
            Scheduler.Cancellation unused = context.scheduler()
                    .schedule(
                            context.startTimeout(),
                            () -> route.completeExceptionally(context.routes().unreachable()));
        }
        return route;
    }

    /** The address of a broker's master. Fails with a {@link PharosException}. */
    CompletableFuture<String> find(String topic, String brokerName) {
        return route(topic).thenApply(current -> {
            String master = current.master(brokerName);
            if (master == null) {
                context.routes().refresh(topic);
                throw new UnavailableException(
                        "topic [" + Quoted.bounded(topic) + "] has no master on broker [" + Quoted.bounded(brokerName)
                                + "]; start it and try again",
                        null);
            }
            return master;
        });
    }

    /** The address of a broker's master as far as it is known now. */
    Optional<String> known(String topic, String brokerName) {
        Tracked tracked = topics.get(topic);
        return Optional.ofNullable(
                tracked == null ? null : tracked.route.getNow(Route.MISSING).master(brokerName));
    }

    Set<String> addresses() {
        Set<String> addresses = new HashSet<>();
        for (Tracked tracked : topics.values()) {
            Route route = tracked.route.getNow(Route.MISSING);
            route.brokers().keySet().stream()
                    .map(route::master)
                    .filter(Objects::nonNull)
                    .forEach(addresses::add);
        }
        return addresses;
    }

    void close() {
        topics.values().forEach(tracked -> tracked.watch.cancel());
    }
}
