package io.pharos.broker.consume.order;

import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The processes that may choose the queues of one topic's keys from a cached route. Times are monotonic nanoseconds. Thread-safe.
 *
 * <p>Up to six connections of a proxy's host count as one process for its gRPC producers. A master that has just taken
 * over cannot count the processes for one grace period.
 */
final class RouteFollowers {
    /** Apache RocketMQ's proxy picks one of {@code rocketmqMQClientNum} connections for each send. */
    private static final int CONNECTIONS_PER_PROXY = 6;

    private static final int MAX_CONNECTIONS = 16;

    private final Map<Connection, Follower> connections = new ConcurrentHashMap<>();

    private volatile @Nullable Follower uncounted;

    volatile boolean hasSent;

    /** See {@link io.pharos.protocol.internal.order.RouteUse#QUEUES_ONLY}. */
    volatile boolean usesQueuesOnly;

    /** {@code isProxy}: Apache RocketMQ's proxy sends on it for gRPC producers. */
    private record Follower(Connection connection, boolean isProxy, long sentNanos) {
        /** The link of a replica that relays stays open after its client has turned to the master. */
        boolean hasEndedBefore(long nanos) {
            return connection instanceof RelayedConnection
                    ? sentNanos - nanos < 0
                    : !connection.isOpen() && connection.heardNanos() - nanos < 0;
        }
    }

    /** Notes a send that has chosen its own queue. */
    void add(SendMessage send, Exchange exchange) {
        Connection connection = exchange.connection();
        if (connections.containsKey(connection) && !(connection instanceof RelayedConnection)) {
            return;
        }
        Command command = exchange.command();
        String properties = send.properties();
        boolean isProxy = send.producerGroup().equals(send.topic()) && properties.contains("__BORNHOST");
        boolean showsItsKeys = isProxy || isPharosClient(send, command);
        if (send.producerGroup().startsWith("PHAROS_")
                || (showsItsKeys
                        && !properties.contains(PopMode.ORDERING_KEY)
                        && !properties.contains(LiteTopics.PROPERTY))) {
            return;
        }
        hasSent = true;
        if (isProxy || command.language() != Language.JAVA || properties.contains(PopMode.ORDERING_KEY)) {
            usesQueuesOnly = true;
        }
        Follower follower = new Follower(connection, isProxy, connection.heardNanos());
        if (connections.size() < MAX_CONNECTIONS) {
            connections.put(connection, follower);
        } else {
            uncounted = follower;
        }
    }

    /** Each release of it has the version and the defaults of Apache RocketMQ's client 5.5.0, but only that names the broker. */
    private static boolean isPharosClient(SendMessage send, Command command) {
        return command.language() == Language.JAVA
                && command.version() == Command.VERSION
                && send.defaultTopicQueues() == 4
                && command.ext().get("n") == null
                && command.ext().get("bname") == null;
    }

    /** Forgets the connections that are closed, and have been silent since a time. */
    void forgetClosedBefore(long nanos) {
        connections.values().removeIf(follower -> follower.hasEndedBefore(nanos));
        Follower last = uncounted;
        if (last != null && last.hasEndedBefore(nanos)) {
            uncounted = null;
        }
    }

    boolean areGone() {
        return connections.isEmpty();
    }

    /** Each connection counts as a process, except that those of one proxy count once. */
    boolean areSeveral() {
        return uncounted != null
                || connections.size() > CONNECTIONS_PER_PROXY
                || connections.values().stream()
                                .map(each -> each.isProxy ? each.connection.host() : each.connection)
                                .collect(Collectors.toSet())
                                .size()
                        > 1;
    }
}
