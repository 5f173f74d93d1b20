package io.pharos.server.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.Exchange;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request.
 *
 * @param peer {@code ip:port}, truncated for display
 * @param credential the name of the credential that signed the request; null if it is unsigned
 */
public record Who(String peer, @Nullable String credential) {

    /** The sender of a request. */
    public static Who of(Exchange exchange) {
        return new Who(Quoted.bounded(exchange.connection().peer()), exchange.credential());
    }
}
