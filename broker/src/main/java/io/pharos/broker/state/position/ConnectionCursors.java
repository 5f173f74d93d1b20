package io.pharos.broker.state.position;

import io.pharos.remoting.Connection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets that open connections have received from this broker, while a break is in doubt. Thread-safe.
 *
 * <p>A consumer pulls all its queues soon after it connects. So when the table is full, the connections that have added nothing
 * for the longest time give up their cursors, and count as checked. A new connection is always checked.
 */
final class ConnectionCursors {
    /** About 10 MB. */
    static final int CAPACITY = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCursors.class);

    private final Map<Long, OfConnection> connections = new ConcurrentHashMap<>();

    // Guarded by this, as are additions and removals.
    private int size;
    private long additions;

    /** The highest offset that a connection may have from a generation of a queue. */
    record Cursor(String generation, long validTo, long millis) {}

    private static final class OfConnection {
        final Connection connection;
        final Map<Long, Cursor> cursors = new ConcurrentHashMap<>();

        /** The generations of the cursors that it last gave up. */
        volatile Set<String> checked = Set.of();

        long lastAddition;

        OfConnection(Connection connection) {
            this.connection = connection;
        }
    }

    boolean isEmpty() {
        return connections.isEmpty();
    }

    @Nullable
    Cursor find(long connectionId, long key) {
        OfConnection known = connections.get(connectionId);
        return known == null ? null : known.cursors.get(key);
    }

    /** Whether a connection has given up cursors of a generation. */
    boolean isChecked(long connectionId, String generation) {
        OfConnection known = connections.get(connectionId);
        return known != null && known.checked.contains(generation);
    }

    /** Adds a cursor, or raises that of the same generation. */
    void raise(Connection connection, long key, Cursor cursor) {
        OfConnection known = connections.get(connection.id());
        if (known == null || known.cursors.computeIfPresent(key, (same, old) -> higher(old, cursor)) == null) {
            add(connection, key, cursor);
        }
    }

    private static Cursor higher(Cursor old, Cursor next) {
        return old.generation.equals(next.generation) && old.validTo >= next.validTo ? old : next;
    }

    private synchronized void add(Connection connection, long key, Cursor cursor) {
        if (size >= CAPACITY) {
            makeRoom(cursor.millis);
        }
        OfConnection known = connections.computeIfAbsent(connection.id(), id -> new OfConnection(connection));
        size += known.cursors.containsKey(key) ? 0 : 1;
        known.cursors.merge(key, cursor, ConnectionCursors::higher);
        known.lastAddition = ++additions;
    }

    private void makeRoom(long nowMillis) {
        expire(nowMillis);
        List<OfConnection> oldestFirst = connections.values().stream()
                .filter(known -> !known.cursors.isEmpty())
                .sorted(Comparator.comparingLong(known -> known.lastAddition))
                .toList();
        int released = 0;
        while (size > CAPACITY / 10 * 9) {
            OfConnection oldest = oldestFirst.get(released++);
            Set<String> checked = new HashSet<>();
            oldest.cursors.values().forEach(cursor -> checked.add(cursor.generation));
            oldest.checked = Set.copyOf(checked);
            size -= oldest.cursors.size();
            oldest.cursors.clear();
        }
        if (released > 0) {
            LOG.warn(
                    "too many queues are read after a break, the oldest connections count as checked connections=[{}]",
                    released);
        }
    }

    /** Returns the removed cursor, if there was one. */
    @Nullable
    Cursor remove(long connectionId, long key) {
        if (find(connectionId, key) == null) {
            return null;
        }
        synchronized (this) {
            OfConnection known = connections.get(connectionId);
            Cursor removed = known == null ? null : known.cursors.remove(key);
            size -= removed == null ? 0 : 1;
            return removed;
        }
    }

    /** Raises an existing cursor. */
    void advance(long connectionId, long key, long offset) {
        OfConnection known = connections.get(connectionId);
        if (known != null) {
            known.cursors.computeIfPresent(
                    key, (same, old) -> old.validTo >= offset ? old : new Cursor(old.generation, offset, old.millis));
        }
    }

    /** Removes closed connections, and the cursors that have outlived the doubt about every break before them. */
    synchronized void expire(long nowMillis) {
        connections.values().removeIf(known -> !known.connection.isOpen());
        size = 0;
        for (OfConnection known : connections.values()) {
            known.cursors.values().removeIf(cursor -> nowMillis - cursor.millis >= Break.DOUBT.toMillis());
            size += known.cursors.size();
        }
    }
}
