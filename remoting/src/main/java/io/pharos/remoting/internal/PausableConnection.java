package io.pharos.remoting.internal;

import java.util.function.BooleanSupplier;

/** A connection with a socket of its own, unlike a gRPC call or a relayed request. */
public interface PausableConnection {
    /**
     * Stops reading the socket while a condition holds, so that TCP slows the peer down. Requests that were already
     * read wait too. A pause ends after 10 s at the latest, so that the connection makes progress. Thread-safe.
     *
     * @param condition is polled on the connection's event loop
     */
    void pauseReadingWhile(BooleanSupplier condition);

    /** Counts a rejected request. A connection with too many is paused briefly after each further one. Thread-safe. */
    void rejected();

    /** Roughly how much output the peer must read before its requests are read again; 0 if it keeps up. Thread-safe. */
    long excessOutputBytes();
}
