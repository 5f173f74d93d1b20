package io.pharos.nameserver.route;

import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import org.jspecify.annotations.Nullable;

/** Supplies the data of a route explanation that is not in the routes. Thread-safe; never blocks. */
public interface ExplanationSources {

    /** Returns the active fence with this key, or null if there is none. */
    @Nullable
    FenceDecision fence(FenceKey key);

    /** Returns the remote address of a connection, or null if it is closed. */
    @Nullable
    String peer(long connectionId);

    /**
     * Checks whether a client may query routes.
     *
     * @param address {@code ip} or {@code ip:port}
     * @return the configuration key that rejects the client, or null if the client is allowed
     */
    @Nullable
    String refusedBy(String address);
}
