package io.pharos.nameserver.route;

import io.pharos.protocol.route.TopicRoute;

/** Encodes a route as a response body. Thread-safe. */
@FunctionalInterface
public interface RouteEncoder {

    /**
     * Encodes the route.
     *
     * @param strict true for standard JSON, false for Apache RocketMQ's dialect with unquoted integer keys
     */
    byte[] encode(TopicRoute route, boolean strict);
}
