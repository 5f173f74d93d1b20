package io.pharos.broker.access.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.Connection;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast a user's secret can be guessed. A connection that has proved the secret is never held back, and one
 * misconfigured connection does not use up the share of its host. Thread-safe.
 */
final class LoginThrottle {
    private static final long CONNECTION_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long HOST_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    /** A burst of failures may use up this much time in advance. */
    private static final long BURST_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int MAX_ENTRIES = 20_000;

    private final Clock clock;

    /** The time until which a connection's or a host's failures are paid for. */
    private final Cache<Source, Long> debts = Caffeine.newBuilder()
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
        proved.put(connection.peer(), secret);
    }

    boolean isBlocked(Connection connection, String user) {
        long now = clock.monotonicNanos();
        return isInDebt(new Source(connection.peer(), user), now) || isInDebt(new Source(connection.host(), user), now);
    }

    void failed(Connection connection, String user) {
        long now = clock.monotonicNanos();
        charge(new Source(connection.peer(), user), CONNECTION_INTERVAL_NANOS, now);
        charge(new Source(connection.host(), user), HOST_INTERVAL_NANOS, now);
    }

    private boolean isInDebt(Source source, long nowNanos) {
        Long until = debts.getIfPresent(source);
        return until != null && until - nowNanos >= BURST_NANOS;
    }

    private void charge(Source source, long nanos, long nowNanos) {
        debts.asMap()
                .compute(source, (same, until) -> (until == null || until - nowNanos < 0 ? nowNanos : until) + nanos);
    }
}
