package io.pharos.server;

import io.pharos.remoting.CloseCause;
import io.pharos.remoting.Connection;
import io.pharos.remoting.ConnectionListener;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The open connections by id, so that other code can call or close one by its id. Thread-safe. */
public final class OpenConnections implements ConnectionListener {
    private final ConcurrentMap<Long, Connection> byId = new ConcurrentHashMap<>();
    private final LongConsumer onClosed;
    private final LongConsumer onLost;

    /**
     * Creates an empty registry.
     *
     * @param onClosed receives the id of each closed connection; must not block
     * @param onLost receives the id instead if the peer was lost without closing the connection; must not block
     */
    public OpenConnections(LongConsumer onClosed, LongConsumer onLost) {
        this.onClosed = onClosed;
        this.onLost = onLost;
    }

    @Override
    public void opened(Connection connection) {
        byId.put(connection.id(), connection);
    }

    @Override
    public void closed(Connection connection, CloseCause cause) {
        byId.remove(connection.id());
        (cause == CloseCause.LOST ? onLost : onClosed).accept(connection.id());
    }

    /** Returns a connection, or null if it is closed. */
    public @Nullable Connection find(long connectionId) {
        return byId.get(connectionId);
    }

    /** Returns the peer address of a connection, or null if it is closed. */
    public @Nullable String peer(long connectionId) {
        Connection connection = byId.get(connectionId);
        return connection == null ? null : connection.peer();
    }

    /** Closes a connection if it is still open. */
    public void close(long connectionId) {
        Connection connection = byId.get(connectionId);
        if (connection != null) {
            connection.close();
        }
    }

    /** The number of open connections. */
    public int size() {
        return byId.size();
    }
}
