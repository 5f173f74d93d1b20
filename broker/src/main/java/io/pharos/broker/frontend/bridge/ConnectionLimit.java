package io.pharos.broker.frontend.bridge;

import io.pharos.remoting.Connection;

/** The quota of a user's connections, for requests that do not pass this broker's pipeline. Thread-safe; never blocks. */
@FunctionalInterface
public interface ConnectionLimit {
    /** Counts a connection. Throws {@link io.pharos.protocol.frame.RequestFailed} if it is one too many. */
    void admit(String user, Connection connection);
}
