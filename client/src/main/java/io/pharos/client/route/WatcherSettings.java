package io.pharos.client.route;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Request;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link RouteWatcher}. Immutable.
 *
 * @param nameServers {@code host:port} of each, one or more
 * @param callTimeout the timeout of one request; positive
 * @param keepAlive the interval of requests on an idle connection, by which both sides detect its failure; below the name server's
 *     idle time (120 s)
 * @param pollInterval between two rounds of queries if no name server supports watches; positive
 * @param roundsToRetry the rounds of polling after which a watch is tried again; 1 or more
 * @param reconnectDelay the maximum random delay before a reconnection, which spreads the clients; zero or more. If no
 *     name server was reachable, the whole delay is added
 * @param credential signs the requests; null for unsigned requests
 */
public record WatcherSettings(
        List<String> nameServers,
        Duration callTimeout,
        Duration keepAlive,
        Duration pollInterval,
        int roundsToRetry,
        Duration reconnectDelay,
        @Nullable Credential credential) {
    /** Copies the list. */
    public WatcherSettings {
        nameServers = List.copyOf(nameServers);
        if (nameServers.isEmpty()) {
            throw new IllegalArgumentException("no name server is given");
        }
    }

    /** The defaults: 3 s, 20 s, 30 s, every 10 rounds, 1 s. */
    public static WatcherSettings of(List<String> nameServers) {
        return new WatcherSettings(
                nameServers,
                Duration.ofSeconds(3),
                Duration.ofSeconds(20),
                Duration.ofSeconds(30),
                10,
                Duration.ofSeconds(1),
                null);
    }

    /** The request, signed if there is a credential. */
    Request outgoing(Request request) {
        return credential == null ? request : new SignedRequest(request, credential);
    }
}
