package io.pharos.broker.client;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The clients on each connection, which may speak for several. Changes belong to the lock of {@link Clients}; anybody reads, and
 * waits for nothing.
 */
final class Sessions {
    private static final int MOST_PER_CONNECTION = 1_000;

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
     * To be called before a client is added.
     *
     * @throws RequestFailed when its connection speaks for as many as it may
     */
    void checkRoom(long connectionId) {
        if (on(connectionId).size() >= MOST_PER_CONNECTION) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "a connection may register at most " + MOST_PER_CONNECTION + " clients; use more connections");
        }
    }

    void add(Session session) {
        List<Session> here = new ArrayList<>(on(session.connection.id()));
        here.add(session);
        connections.put(session.connection.id(), List.copyOf(here));
    }

    /** Takes a client from its connection; false when it was not there any more. */
    boolean remove(Session session) {
        List<Session> rest = new ArrayList<>(on(session.connection.id()));
        boolean isThere = rest.remove(session);
        if (rest.isEmpty()) {
            connections.remove(session.connection.id());
        } else {
            connections.put(session.connection.id(), List.copyOf(rest));
        }
        return isThere;
    }

    /** Takes all clients from a connection, and gives them. */
    List<Session> removeAll(long connectionId) {
        List<Session> here = connections.remove(connectionId);
        return here == null ? List.of() : here;
    }
}
