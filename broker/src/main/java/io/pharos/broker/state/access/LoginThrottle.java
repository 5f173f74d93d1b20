package io.pharos.broker.state.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.Connection;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast a user's secret can be guessed. A connection that has proved the secret is never held back, and one
 * misconfigured connection does not use up the share of its host. Thread-safe.
 */
final class LoginThrottle {
    private static final int UNITS_PER_SECOND = 10;

    /** The cost of a failure: a connection may fail once a second, and a host ten times. */
    private static final int CONNECTION_UNITS = 10;

    private static final int HOST_UNITS = 1;

    /** A burst of failures may use up this much time in advance. */
    private static final Duration BURST = Duration.ofSeconds(10);

    private static final int MAX_ENTRIES = 20_000;

    private final Clock clock;

    /** The failures of each connection and host. */
    private final Cache<Source, TokenBucket> failures = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_ENTRIES)
            .build();

    private final Cache<String, Credential> proved = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_ENTRIES)
            .build();

    private record Source(String address, String user) {}

    LoginThrottle(Clock clock) {
        this.clock = clock;
    }

    /** The valid secret that a connection has signed with before; null if there is none. */
    @Nullable
    Credential provedBy(Connection connection, List<Credential> secrets) {
        Credential last = proved.getIfPresent(connection.peer());
        if (last != null) {
            for (Credential secret : secrets) {
                if (secret.equals(last) || secret.matches(last)) {
                    return secret;
                }
            }
        }
        return null;
    }

    void succeeded(Connection connection, Credential secret) {
        if (!isStateless(connection)) {
            proved.put(connection.peer(), secret);
        }
    }

    /** Such a client proves nothing for later requests, because a balancer gives its connection or its port to others. */
    static boolean isStateless(Connection connection) {
        return connection instanceof VerifiedConnection verified && verified.isStateless();
    }

    boolean isBlocked(Connection connection, String user) {
        long now = clock.monotonicNanos();
        return isInDebt(new Source(connection.peer(), user), now) || isInDebt(new Source(connection.host(), user), now);
    }

    void failed(Connection connection, String user) {
        long now = clock.monotonicNanos();
        charge(new Source(connection.peer(), user), CONNECTION_UNITS, now);
        charge(new Source(connection.host(), user), HOST_UNITS, now);
    }

    private boolean isInDebt(Source source, long nowNanos) {
        TokenBucket bucket = failures.getIfPresent(source);
        return bucket != null && bucket.debtNanos(nowNanos) >= 0;
    }

    private void charge(Source source, int units, long nowNanos) {
        failures.get(source, same -> new TokenBucket(UNITS_PER_SECOND, BURST, TokenBucket.UNLIMITED_DEBT, nowNanos))
                .charge(units, nowNanos);
    }
}
