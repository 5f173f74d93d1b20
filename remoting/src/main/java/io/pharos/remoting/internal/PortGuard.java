package io.pharos.remoting.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.pharos.remoting.access.AddressList;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies a remoting server's connection limits, rates, PROXY protocol and TLS settings to the port of another
 * protocol. Both ports share the limits. Thread-safe.
 */
public interface PortGuard {
    /** When the configured TLS certificate that is in use ends; empty without one. */
    Optional<Instant> certificateExpiry();

    /**
     * Admits a new connection, and adds handlers before the given one, which then reads plain bytes.
     *
     * @param applicationProtocol is selected by ALPN
     * @return null if the connection is refused and closed
     */
    @Nullable
    Peer admit(ChannelHandlerContext ctx, String applicationProtocol);

    /** Generates the self-signed certificate in the background, once, for a port whose clients use TLS by default. */
    CompletableFuture<?> prepareTls();

    /** An id that no connection of the server has. */
    long newConnectionId();

    /** Whether the id is that of an admitted {@link Peer} whose channel is still open. */
    boolean isOpen(long peerId);

    /** An admitted connection. The methods mean the same as those of a remoting connection. */
    interface Peer extends ProxyAware {
        long id();

        Channel channel();

        String address();

        boolean comesFrom(AddressList allowed);

        Set<String> certificateNames();

        /** Counts a request toward the peer's rate, and returns why it is refused; null if it is not. */
        @Nullable
        String rateRefusal();
    }
}
