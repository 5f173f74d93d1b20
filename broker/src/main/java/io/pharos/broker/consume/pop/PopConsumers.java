package io.pharos.broker.consume.pop;

import io.pharos.base.Clock;
import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The pop consumers that send no heartbeats. One of Pharos's Java client has its own connection, which closes with it. The others are
 * {@link HttpConsumers}. Thread-safe.
 */
public final class PopConsumers {
    private static final int MIN_CLEANUP_SIZE = 16;
    private static final int MAX_TOPICS = 32;
    private static final int MAX_EXPRESSION_CHARS = 128;

    private final Map<Connection, Consumer> consumers = new ConcurrentHashMap<>();
    private final HttpConsumers http;
    private volatile int cleanupSize = MIN_CLEANUP_SIZE;

    /** {@code filters} has an expression for each topic. */
    private record Consumer(String group, String clientId, Map<String, String> filters) {}

    public PopConsumers(Clock clock, LeaseReports leases) {
        http = new HttpConsumers(clock, leases);
    }

    /** A consumer has passed the checks of a pop. One of Apache RocketMQ's names no id, so its address stands in. */
    public void popped(String group, String topic, @Nullable String expression, Exchange exchange) {
        Connection connection = exchange.connection();
        // A relayed connection stays open after its client has gone.
        if (connection instanceof RelayedConnection) {
            return;
        }
        Consumer consumer = consumers.get(connection);
        if (consumer == null || !consumer.group.equals(group)) {
            consumer = new Consumer(group, idOf(exchange), new ConcurrentHashMap<>());
            consumers.put(connection, consumer);
            if (consumers.size() >= cleanupSize) {
                consumers.keySet().removeIf(known -> !known.isOpen());
                cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * consumers.size());
            }
        }
        if (consumer.filters.size() < MAX_TOPICS && !consumer.filters.containsKey(topic)) {
            consumer.filters.put(topic, shortened(expression));
        }
    }

    /** The same for a client of the HTTP API. */
    void poppedByHttp(String group, String topic, @Nullable String expression, String clientId) {
        http.popped(group, topic, clientId, shortened(expression));
    }

    private static String shortened(@Nullable String expression) {
        String filter = Objects.requireNonNullElse(expression, "*");
        return filter.length() <= MAX_EXPRESSION_CHARS ? filter : filter.substring(0, MAX_EXPRESSION_CHARS) + "...";
    }

    /** Who sends a pop. */
    static String idOf(Exchange exchange) {
        String named = NamedPop.clientIdOf(exchange.command().ext());
        return named == null ? exchange.connection().peer() : named;
    }

    boolean contains(Connection connection) {
        return consumers.containsKey(connection);
    }

    /** When a running HTTP consumer of a group has last popped; empty if none runs. */
    public OptionalLong lastHttpPopMillis(String group) {
        return http.lastPopMillis(group);
    }

    /** Whether a consumer of a group runs. */
    public boolean hasOpen(String group) {
        return lastHttpPopMillis(group).isPresent()
                || consumers.entrySet().stream()
                        .anyMatch(entry -> entry.getValue().group.equals(group)
                                && entry.getKey().isOpen());
    }

    /** The subscriptions of those that run. */
    public List<GetPopConsumers.Consumer> list() {
        List<GetPopConsumers.Consumer> all = new ArrayList<>(http.list());
        consumers.forEach((connection, consumer) -> {
            if (connection.isOpen()) {
                consumer.filters.forEach((topic, filter) -> all.add(new GetPopConsumers.Consumer(
                        consumer.group, consumer.clientId, connection.peer(), "JAVA", topic, filter)));
            }
        });
        return all;
    }
}
