package io.pharos.client.internal;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.route.RoutePushes;
import io.pharos.client.route.RouteWatcher;
import io.pharos.client.route.WatcherSettings;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@link SharedRoutes} from name servers. Its state is confined to the scheduler's thread. */
public final class RouteCache implements SharedRoutes, AutoCloseable {
    private static final long MIN_REFRESH_NANOS = Duration.ofMillis(500).toNanos();

    private static final Duration PROBE_PERIOD = Duration.ofSeconds(1);

    private final Map<String, Watched> topics = new HashMap<>();
    private final List<String> nameServers;
    private final Clock clock;
    private final Guard guard;
    private final RemotingClient connections;
    private final RouteWatcher watcher;
    private boolean probeScheduled;

    private static final class Watched {
        final List<Consumer<Route>> listeners = new ArrayList<>();

        @Nullable
        Route route;

        long refreshedNanos;
    }

    public RouteCache(Network network, WatcherSettings settings) {
        nameServers = settings.nameServers();
        clock = network.clock();
        guard = new Guard(network.scheduler());
        RoutePushes pushes = new RoutePushes();
        connections = network.newClient(
                "pharos-routes", pushes.enterInto(RequestTable.builder()).build(), pushes);
        watcher = new RouteWatcher(
                connections::connect,
                pushes,
                settings,
                (topic, route) -> submit(() -> changed(topic, route)),
                network.scheduler(),
                new Random());
    }

    @Override
    public Scheduler.Cancellation watch(String topic, Consumer<Route> listener) {
        submit(() -> add(topic, listener));
        return () -> submit(() -> remove(topic, listener));
    }

    @Override
    public void refresh(String topic) {
        submit(() -> {
            Watched watched = topics.get(topic);
            long now = clock.monotonicNanos();
            if (watched != null && now - watched.refreshedNanos >= MIN_REFRESH_NANOS) {
                watched.refreshedNanos = now;
                watcher.refresh(topic);
                watcher.probe();
            }
        });
    }

    @Override
    public UnavailableException unreachable() {
        return new UnavailableException(
                "no name server of " + nameServers + " returned a route"
                        + watcher.lastFailure()
                                .map(reason -> " (" + reason + ")")
                                .orElse("") + "; check that one is running, and the address, TLS and credentials",
                null);
    }

    /** Waits for the route of an existing topic. */
    public Route lookUp(String topic, Duration timeout) {
        CompletableFuture<Route> result = new CompletableFuture<>();
        Scheduler.Cancellation watch = watch(topic, route -> {
            if (route.exists()) {
                result.complete(route);
            } else {
                guard.after(NEW_TOPIC_GRACE, () -> result.complete(route));
            }
        });
        Scheduler.Cancellation refreshes = guard.every(Duration.ofMillis(250), () -> refresh(topic));
        try {
            Route route = result.get(timeout.plus(NEW_TOPIC_GRACE).toNanos(), TimeUnit.NANOSECONDS);
            PharosException problem = route.problem(topic);
            if (problem != null) {
                throw problem;
            }
            return route;
        } catch (InterruptedException interrupted) {
            throw Futures.interrupted(interrupted);
        } catch (ExecutionException | TimeoutException noResponse) {
            throw unreachable();
        } finally {
            refreshes.cancel();
            watch.cancel();
        }
    }

    private void submit(Runnable task) {
        guard.after(Duration.ZERO, task);
    }

    private void add(String topic, Consumer<Route> listener) {
        Watched watched = topics.get(topic);
        if (watched == null) {
            watched = new Watched();
            watched.refreshedNanos = clock.monotonicNanos();
            topics.put(topic, watched);
            watcher.watch(topic);
        }
        watched.listeners.add(listener);
        if (watched.route != null) {
            listener.accept(watched.route);
        }
    }

    private void remove(String topic, Consumer<Route> listener) {
        Watched watched = topics.get(topic);
        if (watched != null && watched.listeners.remove(listener) && watched.listeners.isEmpty()) {
            topics.remove(topic);
            watcher.unwatch(topic);
        }
    }

    private void changed(String topic, @Nullable TopicRoute update) {
        Watched watched = topics.get(topic);
        // A restarted Apache name server knows no topics for up to 30 s, so the last route stays in use.
        if (watched == null || (update == null && watched.route != null)) {
            return;
        }
        Route route = update == null ? Route.MISSING : Route.of(topic, update);
        watched.route = route;
        watched.listeners.forEach(listener -> listener.accept(route));
        if (hasSlaves(route)) {
            scheduleProbe();
        }
    }

    /** A name server can fail together with a master. It would then never push the new master. */
    private void scheduleProbe() {
        if (probeScheduled || nameServers.size() == 1) {
            return;
        }
        probeScheduled = true;
        guard.after(PROBE_PERIOD, () -> {
            probeScheduled = false;
            watcher.probe();
            if (topics.values().stream().anyMatch(watched -> watched.route != null && hasSlaves(watched.route))) {
                scheduleProbe();
            }
        });
    }

    private static boolean hasSlaves(Route route) {
        return route.brokers().values().stream()
                .anyMatch(broker -> !broker.addresses().tailMap(1L).isEmpty());
    }

    @Override
    public void close() {
        watcher.close();
        connections.close();
    }
}
