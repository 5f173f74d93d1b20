package io.pharos.spring.autoconfigure;

import io.pharos.client.error.PharosException;
import io.pharos.spring.PharosConnections;
import io.pharos.spring.internal.PharosProperties;
import io.pharos.spring.internal.listener.ListenerRegistry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the servers of the application's topics and its listeners, for the health indicators of both Boot releases.
 *
 * <p>The topics of listeners and transactions may be missing while every broker group is up and a send would create
 * them. A dead-letter topic may always be missing.
 *
 * <p>A listener that pulls notices a new refusal within 20 s.
 */
final class HealthCheck {
    private final PharosConnections connections;
    private final PharosProperties properties;
    private final ListenerRegistry listeners;

    /** {@code status} is the code of Boot's {@code Status}. */
    record Result(String status, Map<String, Object> details) {}

    HealthCheck(PharosConnections connections, PharosProperties properties, ListenerRegistry listeners) {
        this.connections = connections;
        this.properties = properties;
        this.listeners = listeners;
    }

    private void check(String connection) {
        Set<String> required = new TreeSet<>();
        Set<String> expected = new TreeSet<>();
        (properties.listener().missingTopicsFatal() ? required : expected).addAll(listeners.activeTopics(connection));
        if (connection.isEmpty()) {
            required.addAll(properties.health().topics());
            (properties.producer().autoCreateTopics() ? expected : required)
                    .addAll(properties.producer().transactionTopics());
        }
        connections.client(connection).checkConnection(required, expected);
    }

    Result run() {
        Set<String> topics = new TreeSet<>(listeners.activeTopics(""));
        topics.addAll(properties.producer().transactionTopics());
        topics.addAll(properties.health().topics());
        Map<String, String> states = new TreeMap<>();
        listeners
                .groups()
                .forEach(group -> states.put(
                        group,
                        !listeners.isRunning(group) ? "stopped" : listeners.isPaused(group) ? "paused" : "running"));
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("topics", topics);
        details.put("listeners", states);
        for (String name : connections.names()) {
            try {
                check(name);
            } catch (PharosException failure) {
                details.put("error", (name.isEmpty() ? "" : "connection [" + name + "]: ") + failure.getMessage());
                return new Result("DOWN", details);
            }
        }
        Map<String, String> problems = listeners.problems();
        problems.forEach((group, problem) -> {
            states.put(group, "failing");
            details.putIfAbsent("error", "the listener of group [" + group + "] cannot fetch messages: " + problem);
        });
        return new Result(problems.isEmpty() ? "UP" : "DOWN", details);
    }
}
