package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.Set;

/** The groups that may have lost queue locks in this broker's restart. Their holders pull again before they renew them. Thread-safe. */
public final class LostLocks {
    /** Clients trust a lock for 30 s after its renewal; the rest covers the response and the message being consumed. */
    public static final Duration TRUSTED = Duration.ofSeconds(35);

    private final Clock clock;
    private volatile long restoredNanos;
    private volatile Set<String> groups = Set.of();

    public LostLocks(Clock clock) {
        this.clock = clock;
    }

    /** The broker has started, and these groups had members before. */
    public void restore(Set<String> earlier) {
        restoredNanos = clock.monotonicNanos();
        groups = Set.copyOf(earlier);
    }

    /** Whether a member of a group may still trust such a lock. */
    public boolean mayBeTrusted(String group) {
        return groups.contains(group) && clock.monotonicNanos() - restoredNanos < TRUSTED.toNanos();
    }
}
