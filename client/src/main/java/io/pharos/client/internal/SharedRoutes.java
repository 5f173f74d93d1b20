package io.pharos.client.internal;

import io.pharos.base.Scheduler;
import io.pharos.client.error.UnavailableException;
import java.time.Duration;
import java.util.function.Consumer;

/** The routes that a client's producers and consumers share. Thread-safe. */
public interface SharedRoutes {
    /** How long a missing topic is awaited: the route of a new topic takes a moment to arrive. */
    Duration NEW_TOPIC_GRACE = Duration.ofSeconds(2);

    /** Reports the topic's route and each change, on the client's scheduler. A call may still follow the cancellation. */
    Scheduler.Cancellation watch(String topic, Consumer<Route> listener);

    /** Hints that the route may be stale. */
    void refresh(String topic);

    /** The exception for a topic that no name server has responded about. */
    UnavailableException unreachable();
}
