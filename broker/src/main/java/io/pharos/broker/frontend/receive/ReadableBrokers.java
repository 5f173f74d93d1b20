package io.pharos.broker.frontend.receive;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.BrokerEndpoints;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the broker groups from which a front end's consumers receive a topic. Thread-safe. */
public record ReadableBrokers(BrokerCore core, Brokers brokers, BrokerEndpoints endpoints) {
    /** Those that serve a receive. */
    CompletableFuture<Map<String, String>> mastersFor(TopicWatches.Key key) {
        return mastersOf(key.topic()).thenApply(masters -> {
            String own = masters.get(brokers.ownName());
            return key.staysHere() && own != null ? Map.of(brokers.ownName(), own) : masters;
        });
    }

    /** The address of each group's master, by name. This broker alone if no other is known. */
    public CompletableFuture<Map<String, String>> mastersOf(String topic) {
        return brokers.recentRoute(topic)
                .thenCompose(route -> route.isEmpty()
                        ? CompletableFuture.completedFuture(Map.<String, String>of())
                        : endpoints
                                .excludedFrom(route.get(), topic)
                                .thenApply(excluded -> mastersOf(topic, route.get(), excluded)))
                .thenApply(masters -> masters.isEmpty()
                        ? Map.of(brokers.ownName(), core.config().address())
                        : masters);
    }

    private Map<String, String> mastersOf(String topic, TopicRoute route, Set<String> excluded) {
        Map<String, String> masters = new TreeMap<>();
        if (core.topic(topic) != null) {
            // After a restart or an election, this broker serves before the name servers list it.
            masters.put(brokers.ownName(), core.config().address());
        }
        for (QueueData queues : route.queues()) {
            String name = queues.brokerName();
            if ((queues.permission() & Permission.READ) == 0 || excluded.contains(name)) {
                masters.remove(name);
            } else {
                Brokers.masterOf(route, name).ifPresent(address -> masters.put(name, address));
            }
        }
        return masters;
    }
}
