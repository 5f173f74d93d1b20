package io.pharos.remoting;

import java.util.ArrayList;
import java.util.List;

/**
 * Periodically scans the connections of one event loop for idle ones, which needs only a timestamp per connection
 * instead of a timer. Confined to its event loop.
 */
final class IdleSweep {
    private final List<ConnectionHandler> connections = new ArrayList<>();

    void add(ConnectionHandler connection) {
        connection.slot = connections.size();
        connections.add(connection);
    }

    void remove(ConnectionHandler connection) {
        int slot = connection.slot;
        if (slot < 0) {
            return;
        }
        connection.slot = -1;
        ConnectionHandler last = connections.removeLast();
        if (last != connection) {
            connections.set(slot, last);
            last.slot = slot;
        }
    }

    /** Closes the connections that were inactive for longer than the idle time. */
    void sweep(long nowNanos, long idleNanos) {
        // Iterate backwards, because a removal moves the last element, which was already visited, into the gap.
        for (int i = connections.size() - 1; i >= 0; i--) {
            connections.get(i).closeIfIdle(nowNanos, idleNanos);
        }
    }

    /** A snapshot of the connections, so that they can be removed during iteration. */
    List<ConnectionHandler> all() {
        return List.copyOf(connections);
    }
}
