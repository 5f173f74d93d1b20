package io.pharos.client.route;

import io.pharos.protocol.extension.RouteChanged;
import io.pharos.protocol.frame.Reply;
import io.pharos.remoting.CloseCause;
import io.pharos.remoting.Connection;
import io.pharos.remoting.ConnectionListener;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import org.jspecify.annotations.Nullable;

/**
 * Passes pushed routes and close events from a client's connections to its {@link RouteWatcher}. Create it first, add it to
 * the {@link io.pharos.remoting.RemotingClient}'s request table and listeners, and then give it to the watcher. Thread-safe.
 */
public final class RoutePushes implements ConnectionListener {
    private volatile @Nullable RouteWatcher watcher;

    /** Registers the handlers of the requests that name servers send. */
    public RequestTable.Builder enterInto(RequestTable.Builder table) {
        return table.onEventLoop(RouteChanged.SPEC, Handler.answering((change, exchange) -> {
            RouteWatcher receiver = watcher;
            if (receiver != null) {
                receiver.pushed(exchange.connection(), change);
            }
            return Reply.OK;
        }));
    }

    @Override
    public void closed(Connection connection, CloseCause cause) {
        RouteWatcher receiver = watcher;
        if (receiver != null) {
            receiver.connectionClosed(connection);
        }
    }

    void deliverTo(RouteWatcher receiver) {
        watcher = receiver;
    }
}
