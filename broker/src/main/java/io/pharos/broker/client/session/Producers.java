package io.pharos.broker.client.session;

import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.remoting.Connection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connected producers, by group. Thread-safe. */
final class Producers {
    private final Map<String, Set<Session>> groups = new TreeMap<>();

    /** Replaces the set of a client's producer groups. */
    synchronized void set(Session session, Set<String> producerGroups) {
        for (String group : session.producers) {
            if (!producerGroups.contains(group)) {
                Set<Session> all = groups.get(group);
                if (all != null && all.remove(session) && all.isEmpty()) {
                    groups.remove(group);
                }
            }
        }
        for (String group : producerGroups) {
            if (!session.producers.contains(group)) {
                groups.computeIfAbsent(group, name -> new LinkedHashSet<>(2)).add(session);
            }
        }
        session.producers = producerGroups;
    }

    /** Removes a client from a producer group. */
    synchronized void remove(Session session, String group) {
        Set<String> rest = new TreeSet<>(session.producers);
        rest.remove(group);
        set(session, rest);
    }

    /** Returns an open connection of a group, in round-robin order; null if there is none. */
    synchronized @Nullable Connection next(String group, Predicate<Connection> eligible) {
        Set<Session> sessions = groups.getOrDefault(group, Set.of());
        Session first = sessions.stream()
                .filter(session -> session.connection.isOpen() && eligible.test(session.connection))
                .findFirst()
                .orElse(null);
        if (first == null) {
            return null;
        }
        sessions.remove(first);
        sessions.add(first);
        return first.connection;
    }

    synchronized List<GetAllProducerInfo.Producer> of(String group) {
        return groups.getOrDefault(group, Set.of()).stream()
                .map(Producers::describe)
                .toList();
    }

    synchronized SortedMap<String, List<GetAllProducerInfo.Producer>> all() {
        SortedMap<String, List<GetAllProducerInfo.Producer>> all = new TreeMap<>();
        groups.forEach((group, sessions) ->
                all.put(group, sessions.stream().map(Producers::describeForList).toList()));
        return all;
    }

    private static GetAllProducerInfo.Producer describe(Session session) {
        return producer(session, session.connection.peer());
    }

    /** In the list of all producers, addresses have a leading slash. */
    private static GetAllProducerInfo.Producer describeForList(Session session) {
        return producer(session, "/" + session.connection.peer());
    }

    private static GetAllProducerInfo.Producer producer(Session session, String address) {
        return new GetAllProducerInfo.Producer(
                session.clientId, address, String.valueOf(session.language), session.version, session.heartbeatMillis);
    }
}
