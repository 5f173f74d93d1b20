package io.pharos.broker.catalog.internal;

import io.pharos.base.Clock;
import java.time.Duration;

/**
 * Detects that this process was frozen for so long that a command may have counted it as down. Its users are then stale until a round
 * of the exchange has reached a name server. Thread-safe.
 */
final class FreezeDetector {
    /** The time between two ticks that counts as a freeze. */
    static final Duration MIN_FREEZE = Duration.ofSeconds(15);

    /** A broker must serve while all name servers are down. */
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final Clock clock;
    private volatile long tickNanos;
    private volatile boolean awaitsRound;
    private long thawedNanos;

    FreezeDetector(Clock clock) {
        this.clock = clock;
        reset();
    }

    /** The ticks begin now. */
    void reset() {
        tickNanos = clock.monotonicNanos();
    }

    synchronized void tick() {
        long now = clock.monotonicNanos();
        if (now - tickNanos > MIN_FREEZE.toNanos()) {
            thawedNanos = now;
            awaitsRound = true;
        } else if (now - thawedNanos >= MAX_WAIT.toNanos()) {
            awaitsRound = false;
        }
        tickNanos = now;
    }

    /** A round that began before the freeze does not count. */
    synchronized void exchanged(long beganNanos) {
        if (beganNanos - thawedNanos >= 0) {
            awaitsRound = false;
        }
    }

    /** Also true before the first tick after a freeze, because the waiting requests may be served first. */
    boolean isStale() {
        return clock.monotonicNanos() - tickNanos > MIN_FREEZE.toNanos() || awaitsRound;
    }
}
