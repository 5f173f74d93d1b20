package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.access.AddressList;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One connection to a peer, in either direction. Thread-safe; equality is identity.
 */
public interface Connection {

    /** Unique within the process for its lifetime; never reused. */
    long id();

    /** {@code ip:port} of the peer, or the source in a PROXY protocol header. */
    String peer();

    /** The address in {@link #peer}, without the port. */
    default String host() {
        String peer = peer();
        return peer.substring(0, Math.max(0, peer.lastIndexOf(':')));
    }

    /** The port on this side; 0 if there is no socket. */
    default int localPort() {
        return 0;
    }

    /**
     * Whether the list contains every address of this connection: that of its socket, and the source in its PROXY
     * protocol header, which anyone who reaches the port can forge. False if a PROXY header names no source.
     */
    default boolean comesFrom(AddressList allowed) {
        return allowed.contains(peer());
    }

    /**
     * The names in the peer's certificate: the subject's common name, and the DNS names, addresses and e-mail addresses
     * among its alternative names. Empty without TLS or without a certificate. Whether the certificate was verified
     * depends on {@link TlsConfig#trust()}.
     */
    default Set<String> certificateNames() {
        return Set.of();
    }

    /**
     * The time of the peer's last activity, in the clock's monotonic nanoseconds. Activity is connecting, sending
     * bytes, or reading bytes that were queued for it, which is checked once a second.
     */
    long heardNanos();

    /**
     * Makes the operating system detect the loss of the peer's host or of the route to it. The connection then closes
     * with {@link CloseCause#LOST}. This does not detect a frozen process on a live host.
     *
     * @param within about how long sent data may stay unacknowledged; at least 2 s. On an idle connection it counts in
     *     whole seconds
     */
    void noticeLossWithin(Duration within);

    /** False from the moment the connection is closed; it never opens again. */
    boolean isOpen();

    /**
     * Sends a request without blocking.
     *
     * @param timeout until the future fails with {@link java.util.concurrent.TimeoutException}; positive
     * @return the response, whatever its code, or an {@link java.io.IOException} if the connection closes first
     */
    CompletableFuture<Command> call(Request request, Duration timeout);

    /**
     * Sends a one-way request.
     *
     * @return completes when the bytes were handed to the operating system, fails with {@link java.io.IOException}
     */
    CompletableFuture<Void> notify(Request request);

    /** Closes the connection. Queued output may be lost. Idempotent. */
    void close();
}
