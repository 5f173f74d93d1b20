package io.pharos.nameserver.route;

import org.jspecify.annotations.Nullable;

/**
 * A query for a topic's route.
 *
 * @param topic the topic name
 * @param strict whether the client wants standard JSON
 * @param zone the client's zone if it wants only brokers in that zone, otherwise null; never blank
 * @param network the network whose addresses the client needs; null for the servers' own
 */
public record RouteQuery(
        String topic,
        boolean strict,
        @Nullable String zone,
        @Nullable String network) {
    /** A query from the servers' own network. */
    public RouteQuery(String topic, boolean strict, @Nullable String zone) {
        this(topic, strict, zone, null);
    }
}
