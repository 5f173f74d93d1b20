package io.pharos.remoting;

/**
 * Receives connection events. Each connection triggers {@code opened} once and then {@code closed} exactly once,
 * whatever the cause. Called on the connection's event loop, so it must not block.
 */
public interface ConnectionListener {

    /** A connection was accepted, before any request on it. */
    default void opened(Connection connection) {}

    /** The connection has closed. No further request arrives on it. */
    void closed(Connection connection, CloseCause cause);
}
