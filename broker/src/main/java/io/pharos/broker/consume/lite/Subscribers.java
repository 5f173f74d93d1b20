package io.pharos.broker.consume.lite;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The names that the clients of one group have subscribed to, whether or not they exist. Not thread-safe. */
final class Subscribers {
    private final Map<String, Set<String>> namesByClient = new HashMap<>();
    private final Map<String, List<String>> clientsByName = new HashMap<>();
    private int size;

    Set<String> clients() {
        return namesByClient.keySet();
    }

    Set<String> namesOf(String client) {
        return namesByClient.getOrDefault(client, Set.of());
    }

    List<String> clientsOf(String name) {
        return clientsByName.getOrDefault(name, List.of());
    }

    /** Pairs of client and name. */
    int size() {
        return size;
    }

    void add(String client, String name) {
        if (namesByClient.computeIfAbsent(client, same -> new HashSet<>()).add(name)) {
            clientsByName.computeIfAbsent(name, same -> new ArrayList<>(1)).add(client);
            size++;
        }
    }

    void remove(String client, String name) {
        if (namesOf(client).contains(name)) {
            namesByClient.computeIfPresent(
                    client, (same, names) -> names.remove(name) && names.isEmpty() ? null : names);
            clientsByName.computeIfPresent(
                    name, (same, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
            size--;
        }
    }
}
