package io.pharos.nameserver.route;

import org.jspecify.annotations.Nullable;

/**
 * A query for a topic's route.
 *
 * @param topic the topic name
 * @param strict whether the client wants standard JSON
 * @param zone the client's zone if it wants only brokers in that zone, otherwise null; never blank
 */
public record RouteQuery(
        String topic, boolean strict, @Nullable String zone) {}
