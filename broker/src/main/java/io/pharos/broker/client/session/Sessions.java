package io.pharos.broker.client.session;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The clients of each connection; one connection may carry several. Changes are guarded by the lock of {@link Memberships}.
 * Any thread may read without blocking.
 */
final class Sessions {
    private static final int MAX_PER_CONNECTION = 1_000;

    /** The lists are immutable, and never empty. */
    private final Map<Long, List<Session>> connections = new ConcurrentHashMap<>();

    /** The clients on a connection; immutable. */
    List<Session> on(long connectionId) {
        return connections.getOrDefault(connectionId, List.of());
    }

    /** A live view of all lists. */
    Collection<List<Session>> byConnection() {
        return connections.values();
    }

    int size() {
        return connections.values().stream().mapToInt(List::size).sum();
    }

    @Nullable
    Session find(long connectionId, String clientId) {
        for (Session session : on(connectionId)) {
            if (session.clientId.equals(clientId)) {
                return session;
            }
        }
        return null;
    }

    /** The member of a group on a connection; null when there is none. */
    @Nullable
    Member member(String group, long connectionId) {
        for (Session session : on(connectionId)) {
            Member member = session.members.get(group);
            if (member != null) {
                return member;
            }
        }
        return null;
    }

    /**
     * Must be called before a client is added.
     *
     * @throws RequestFailed if the connection already has the maximum number of clients
     */
    void checkCapacity(long connectionId) {
        if (on(connectionId).size() >= MAX_PER_CONNECTION) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "a connection may register at most " + MAX_PER_CONNECTION + " clients; use more connections");
        }
    }

    void add(Session session) {
        List<Session> sessions = new ArrayList<>(on(session.connection.id()));
        sessions.add(session);
        connections.put(session.connection.id(), List.copyOf(sessions));
    }

    /** Removes a client from its connection. Returns false if it was already removed. */
    boolean remove(Session session) {
        List<Session> rest = new ArrayList<>(on(session.connection.id()));
        boolean removed = rest.remove(session);
        if (rest.isEmpty()) {
            connections.remove(session.connection.id());
        } else {
            connections.put(session.connection.id(), List.copyOf(rest));
        }
        return removed;
    }

    /** Removes and returns all clients of a connection. */
    List<Session> removeAll(long connectionId) {
        List<Session> sessions = connections.remove(connectionId);
        return sessions == null ? List.of() : sessions;
    }
}
