package io.pharos.grpc.internal;

import io.grpc.Attributes;
import io.pharos.remoting.internal.PortGuard;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client's TCP connection.
 *
 * @param heldBytes memory of its unfinished calls, see {@link CallMemory}
 */
record PeerConnection(PortGuard.Peer peer, AtomicLong heldBytes) {
    static final Attributes.Key<PeerConnection> KEY = Attributes.Key.create("pharos.connection");

    PeerConnection(PortGuard.Peer peer) {
        this(peer, new AtomicLong());
    }

    Executor eventLoop() {
        return peer.channel().eventLoop();
    }

    /** Closes the socket without waiting for the peer to read. */
    void abort() {
        var unused = peer.channel().pipeline().firstContext().close();
    }
}
