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
    private final Map<String, CompletableFuture<Route>> routes = new ConcurrentHashMap<>();
    private final Map<String, Scheduler.Cancellation> watches = new ConcurrentHashMap<>();

    Masters(ClientContext context) {
        this.context = context;
    }

    /** Starts tracking a topic, by its name on the wire. Returns its current or first route. */
    CompletableFuture<Route> watch(String topic) {
        CompletableFuture<Route> first = new CompletableFuture<>();
        CompletableFuture<Route> known = routes.putIfAbsent(topic, first);
        if (known != null) {
            return known;
        }
        watches.put(topic, context.routes().watch(topic, route -> {
            routes.put(topic, CompletableFuture.completedFuture(route));
            first.complete(route);
        }));
        return first;
    }

    /** The address of a broker's master. Fails with a {@link PharosException}. */
    CompletableFuture<String> find(String topic, String brokerName) {
        CompletableFuture<Route> route = watch(topic).copy();
        if (!route.isDone()) {
            Scheduler.Cancellation unused = context.scheduler()
                    .schedule(
                            context.startTimeout(),
                            () -> route.completeExceptionally(context.routes().unreachable()));
        }
        return route.thenApply(current -> {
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
        CompletableFuture<Route> route = routes.get(topic);
        return Optional.ofNullable(
                route == null ? null : route.getNow(Route.MISSING).master(brokerName));
    }

    Set<String> addresses() {
        Set<String> addresses = new HashSet<>();
        for (CompletableFuture<Route> future : routes.values()) {
            Route route = future.getNow(Route.MISSING);
            route.brokers().keySet().stream()
                    .map(route::master)
                    .filter(Objects::nonNull)
                    .forEach(addresses::add);
        }
        return addresses;
    }

    void close() {
        watches.values().forEach(Scheduler.Cancellation::cancel);
    }
}
