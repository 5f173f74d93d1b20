package io.pharos.nameserver.route;

import org.jspecify.annotations.Nullable;

/**
 * A query for a topic's route.
 *
 * @param topic the topic name
 * @param strict whether the client wants standard JSON
 * @param zone the client's zone if it wants only brokers in that zone, otherwise null; never blank
 * @param network the network whose addresses the client needs; null for the servers' own
 * @param followsSlots whether the client learns the queues of keys from the brokers. Other clients get only the queues with slots
 *     as writable ones.
 */
public record RouteQuery(
        String topic,
        boolean strict,
        @Nullable String zone,
        @Nullable String network,
        boolean followsSlots) {
    /** A query of a client that follows routes. */
    public RouteQuery(String topic, boolean strict, @Nullable String zone, @Nullable String network) {
        this(topic, strict, zone, network, false);
    }

    /** A query from the servers' own network. */
    public RouteQuery(String topic, boolean strict, @Nullable String zone) {
        this(topic, strict, zone, null);
    }
}
