package io.pharos.client.route;

import io.pharos.protocol.route.TopicRoute;
import org.jspecify.annotations.Nullable;

/** Receives the routes of watched topics. */
@FunctionalInterface
public interface RouteListener {

    /**
     * Receives the first route of a topic, and then each route that differs from the last. Calls come one at a time, in
     * order. They may run on an event loop and must not block.
     *
     * @param route null when no broker has the topic
     */
    void changed(String topic, @Nullable TopicRoute route);
}
