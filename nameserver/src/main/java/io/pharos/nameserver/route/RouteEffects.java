package io.pharos.nameserver.route;

/** The side effects that the route writer requests. They are called on the writer's thread and must not block. */
public interface RouteEffects {

    /** The smallest broker id of a group changed. Called only if the notification is enabled. */
    void minBrokerIdChanged(MinBrokerIdChange change);

    /** Closes the connection of a broker that timed out. No other live broker uses the connection. */
    void closeSilentConnection(long connectionId);

    /** Starts monitoring a connection that a broker has registered over. */
    default void follow(long connectionId) {}

    /** Sends a liveness probe and reports the response to {@link Routes#answered}. A pending probe is not repeated. */
    default void ask(long connectionId) {}

    /**
     * Returns the monotonic time of the last data received on a connection.
     *
     * @param otherwise the result if the connection is closed
     */
    default long heardNanos(long connectionId, long otherwise) {
        return otherwise;
    }
}
