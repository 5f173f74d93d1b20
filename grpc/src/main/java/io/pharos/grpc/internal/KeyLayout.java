package io.pharos.grpc.internal;

import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The queues over which the message groups or lite topics of one topic are spread. A key that moves loses its order and its
 * deduplication, so a broker that disappears keeps its keys long enough to restart, as in the Java client. Thread-safe.
 */
final class KeyLayout {
    private static final long RESTART_NANOS = Duration.ofMinutes(2).toNanos();

    /** By broker name, the queues as they were last seen with a master. */
    private final Map<String, QueueData> known = new TreeMap<>();

    private final Map<String, Long> missingSinceNanos = new HashMap<>();

    /**
     * Returns the writable queues, sorted by broker name.
     *
     * @param excluded brokers that gRPC consumers cannot use; one that is starting has not opened its port yet
     * @param waitsForMasters whether a group keeps its keys for as long as the route lists it
     */
    synchronized List<QueueData> update(
            TopicRoute route, Set<String> excluded, boolean waitsForMasters, long nowNanos) {
        known.keySet().forEach(name -> missingSinceNanos.putIfAbsent(name, nowNanos));
        for (QueueData queues : route.queues()) {
            String name = queues.brokerName();
            if (Brokers.masterOf(route, name).isEmpty()) {
                // A route has no write permission without a master.
                known.putIfAbsent(name, new QueueData(name, 0, queues.writeQueues(), Permission.WRITE, 0));
                missingSinceNanos.merge(name, nowNanos, (since, now) -> waitsForMasters ? now : since);
            } else if (!excluded.contains(name)) {
                known.put(name, queues);
                missingSinceNanos.remove(name);
            }
        }
        return known.values().stream()
                .filter(queues -> queues.writeQueues() > 0 && (queues.permission() & Permission.WRITE) != 0)
                .filter(queues ->
                        nowNanos - missingSinceNanos.getOrDefault(queues.brokerName(), nowNanos) < RESTART_NANOS)
                .toList();
    }
}
