package io.pharos.http;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.EnteringClients;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.internal.PortGuard;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tells the broker that a connection's client enters the cluster here, so that a drain can wait for it. */
final class Entrance implements EnteringClients.Link {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[::1]");

    private final BrokerCore core;
    private final PortGuard.Peer peer;
    private final AtomicBoolean toldToReconnect = new AtomicBoolean();
    private @Nullable String hostHeader;
    private String clientId = "";
    private String endpoint = "";
    private boolean isLocal;

    Entrance(BrokerCore core, PortGuard.Peer peer) {
        this.core = core;
        this.peer = peer;
    }

    /** Runs on the connection's event loop, for each request that was admitted. */
    void called(HttpCaller caller, String host) {
        if (!host.equals(hostHeader)) {
            hostHeader = host;
            endpoint = (HttpCaller.usesTls(peer) ? "https://" : "http://") + Quoted.bounded(host);
            isLocal = peer.channel().localAddress() instanceof InetSocketAddress own
                    && host.endsWith(":" + own.getPort())
                    && LOOPBACK.matcher(BrowserGuard.nameIn(host)).matches();
            // Programs on one host may call different brokers. So a client never counts as moved, and only its endpoint
            // decides.
            clientId = "http-"
                    + Integer.toHexString(
                            Objects.hash(caller.host(), endpoint, core.config().address()));
        }
        core.enteringClients().entered(clientId, this, endpoint, isLocal);
    }

    /** Whether the connection must close after its next response. */
    boolean isToldToReconnect() {
        return toldToReconnect.get();
    }

    @Override
    public String address() {
        return peer.address();
    }

    /** A client that has closed its connection opens another for its next request. */
    @Override
    public boolean mayReturn() {
        return true;
    }

    @Override
    public boolean reconnect() {
        return toldToReconnect.compareAndSet(false, true);
    }
}
