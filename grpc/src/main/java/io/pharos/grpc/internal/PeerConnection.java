package io.pharos.grpc.internal;

import io.grpc.Attributes;
import io.pharos.remoting.internal.PortGuard;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client's TCP connection.
 *
 * @param heldBytes memory of its unfinished calls, see {@link CallMemory}
 * @param admitted whether the access rules have accepted any of its calls
 */
record PeerConnection(PortGuard.Peer peer, AtomicLong heldBytes, AtomicBoolean admitted, SignatureVerifier signatures) {
    static final Attributes.Key<PeerConnection> KEY = Attributes.Key.create("pharos.connection");

    private static final long MAX_BYTES_BEFORE_ADMISSION = 256 << 10;

    PeerConnection(PortGuard.Peer peer) {
        this(peer, new AtomicLong(), new AtomicBoolean(), new SignatureVerifier());
    }

    /** The access rules have refused a call. A peer without access must not fill the memory with unread refusals. */
    void refused() {
        if (!admitted.get() && heldBytes.get() > MAX_BYTES_BEFORE_ADMISSION) {
            abort();
        }
    }

    Executor eventLoop() {
        return peer.channel().eventLoop();
    }

    /** Closes the socket without waiting for the peer to read. */
    void abort() {
        var unused = peer.channel().pipeline().firstContext().close();
    }
}
