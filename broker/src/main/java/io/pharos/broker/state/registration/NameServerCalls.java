package io.pharos.broker.state.registration;

import io.pharos.protocol.extension.Probe;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.NotifyMinBrokerIdChange;
import io.pharos.remoting.CloseCause;
import io.pharos.remoting.Connection;
import io.pharos.remoting.ConnectionListener;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests from name servers and the closing of their connections. It is created before the client whose
 * connections it listens to; the registrar attaches itself later. Thread-safe.
 */
final class NameServerCalls implements ConnectionListener {
    private volatile @Nullable Consumer<Connection> registrar;

    /**
     * Registers the handlers for requests that name servers send over the broker's outgoing connections.
     *
     * @param table the request table of the client that opens those connections
     */
    RequestTable.Builder enterInto(RequestTable.Builder table) {
        // Any response proves liveness. This one also shows that the broker understood the probe.
        return enterIntoServer(table).onEventLoop(Probe.SPEC, Handler.answering((request, exchange) -> Reply.OK));
    }

    /**
     * Registers the handlers for requests to the broker's own port. Both Apache RocketMQ and Pharos name servers report
     * a change in a broker group over a connection of their own. A master has nothing to do then.
     *
     * @param table the request table of the broker's server
     */
    RequestTable.Builder enterIntoServer(RequestTable.Builder table) {
        return table.onEventLoop(NotifyMinBrokerIdChange.SPEC, Handler.answering((request, exchange) -> Reply.OK));
    }

    /** Sets the registrar that is notified of closed connections. */
    void deliverTo(Consumer<Connection> closed) {
        registrar = closed;
    }

    @Override
    public void closed(Connection connection, CloseCause cause) {
        Consumer<Connection> receiver = registrar;
        if (receiver != null) {
            receiver.accept(connection);
        }
    }
}
