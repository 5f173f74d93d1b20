package io.pharos.broker.position.internal;

import io.pharos.remoting.Connection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The offsets that open connections have received from this broker, while a break is in doubt. Thread-safe. */
final class ConnectionCursors {
    /** About 10 MB. */
    static final int CAPACITY = 100_000;

    private final Map<Long, OfConnection> connections = new ConcurrentHashMap<>();
    private final AtomicInteger size = new AtomicInteger();

    /** The highest offset that a connection may have from a generation of a queue. */
    record Cursor(String generation, long validTo, long millis) {}

    private record OfConnection(Connection connection, Map<Long, Cursor> cursors) {}

    boolean isEmpty() {
        return connections.isEmpty();
    }

    boolean isFull() {
        return size.get() >= CAPACITY;
    }

    @Nullable
    Cursor find(long connectionId, long key) {
        OfConnection known = connections.get(connectionId);
        return known == null ? null : known.cursors.get(key);
    }

    /** Adds a cursor, or raises that of the same generation. */
    void raise(Connection connection, long key, Cursor cursor) {
        connections
                .computeIfAbsent(connection.id(), id -> new OfConnection(connection, new ConcurrentHashMap<>()))
                .cursors
                .compute(key, (same, old) -> {
                    if (old == null) {
                        return size.getAndIncrement() < CAPACITY ? cursor : null;
                    }
                    return old.generation.equals(cursor.generation) && old.validTo >= cursor.validTo ? old : cursor;
                });
    }

    void remove(long connectionId, long key) {
        OfConnection known = connections.get(connectionId);
        if (known != null && known.cursors.remove(key) != null) {
            size.decrementAndGet();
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
    void expire(long nowMillis) {
        connections.values().removeIf(known -> !known.connection.isOpen());
        int count = 0;
        for (OfConnection known : connections.values()) {
            known.cursors.values().removeIf(cursor -> nowMillis - cursor.millis >= Break.DOUBT.toMillis());
            count += known.cursors.size();
        }
        size.set(count);
    }
}
