package io.pharos.grpc;

import io.grpc.Attributes;
import io.pharos.broker.frontend.bridge.EnteringClients;
import io.pharos.remoting.internal.PortGuard;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * A client's TCP connection.
 *
 * @param heldBytes memory of its unfinished calls, see {@link CallMemory}
 * @param calledNanos when its last call began
 * @param toldToReconnect whether the server has begun to close it
 * @param admitted whether the access rules have accepted any of its calls
 */
record PeerConnection(
        PortGuard.Peer peer,
        AtomicLong heldBytes,
        AtomicLong calledNanos,
        AtomicBoolean toldToReconnect,
        AtomicBoolean admitted,
        SignatureVerifier signatures)
        implements EnteringClients.Link {
    static final Attributes.Key<PeerConnection> KEY = Attributes.Key.create("pharos.connection");

    private static final long MAX_BYTES_BEFORE_ADMISSION = 256 << 10;
    private static final long MAX_TRANSIT_NANOS = Duration.ofSeconds(10).toNanos();

    PeerConnection(PortGuard.Peer peer) {
        this(
                peer,
                new AtomicLong(),
                new AtomicLong(),
                new AtomicBoolean(),
                new AtomicBoolean(),
                new SignatureVerifier());
    }

    /** The access rules have refused a call. A peer without access must not fill the memory with unread refusals. */
    void refused() {
        if (!admitted.get() && heldBytes.get() > MAX_BYTES_BEFORE_ADMISSION) {
            abort();
        }
    }

    @Override
    public String address() {
        return peer.address();
    }

    int localPort() {
        return peer.channel().localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
    }

    @Override
    public boolean mayReturn() {
        return peer.channel().isActive() || toldToReconnect.get();
    }

    /**
     * Sends HTTP/2's GOAWAY, which every SDK follows. The API's own command for it opens a new connection only in recent Java
     * SDKs. Open calls go on, and so does the telemetry stream, by which the client keeps its messages.
     */
    @Override
    public boolean reconnect() {
        boolean isFirst = peer.channel().isActive() && toldToReconnect.compareAndSet(false, true);
        if (isFirst) {
            var unused = peer.channel().close();
        }
        return isFirst;
    }

    /** Tells whether the connection has broken so soon after a response that the client may not have it. */
    BooleanSupplier mayLoseResponseOf(long sentNanos) {
        return () -> !mayReturn() && calledNanos.get() - sentNanos < MAX_TRANSIT_NANOS;
    }

    Executor eventLoop() {
        return peer.channel().eventLoop();
    }

    /** Closes the socket without waiting for the peer to read. */
    void abort() {
        var unused = peer.channel().pipeline().firstContext().close();
    }
}
