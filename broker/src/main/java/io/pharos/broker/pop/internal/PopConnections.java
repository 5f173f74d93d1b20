package io.pharos.broker.pop.internal;

import io.pharos.broker.request.internal.RelayedConnection;
import io.pharos.remoting.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The pop consumers of Pharos's Java client. They send no heartbeats, but each has its own connection, which closes with
 * it. Thread-safe.
 */
final class PopConnections {
    private static final int MIN_CLEANUP_SIZE = 16;

    private final Map<Connection, String> groups = new ConcurrentHashMap<>();
    private volatile int cleanupSize = MIN_CLEANUP_SIZE;

    void popped(String group, Connection consumer) {
        // A relayed connection stays open after its client has gone.
        if (consumer instanceof RelayedConnection || group.equals(groups.get(consumer))) {
            return;
        }
        groups.put(consumer, group);
        if (groups.size() >= cleanupSize) {
            groups.keySet().removeIf(connection -> !connection.isOpen());
            cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * groups.size());
        }
    }

    boolean hasOpen(String group) {
        return groups.entrySet().stream()
                .anyMatch(entry ->
                        entry.getValue().equals(group) && entry.getKey().isOpen());
    }
}
