package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import java.time.Duration;

/**
 * Detects unresponsive clients. Broker pauses, such as GC, do not count toward a client's timeout. Scans run on one
 * thread; {@link #nowNanos} is thread-safe.
 */
final class ClientFailureDetector {
    private static final int SCANS_PER_PROBE = 10;

    /** The scan also enforces other timeouts: those of heartbeats and of restored members. */
    private static final Duration MAX_PERIOD = Duration.ofMillis(500);

    private static final int MIN_UNRESPONSIVE = 3;

    /** While this host's own network works, at least this many of ten clients are responsive. */
    private static final int MIN_RESPONSIVE_OF_TEN = 1;

    /** The result of checking a client. */
    enum Finding {
        HEALTHY,
        /** The client was never probed, or has been idle for a while without a probe. */
        NEEDS_PROBE,
        /** The client was probed and has sent nothing for too long. */
        UNRESPONSIVE,
        /** The client has sent no heartbeat for too long. */
        EXPIRED,
        /** The client was evicted and has sent something since. */
        RECOVERED
    }

    private final ClientSettings settings;
    private final Clock clock;
    private long lastNanos;

    /** The running time of this process without pauses. Written by the scanning thread. */
    private volatile long awakeNanos;

    /** When this process last resumed after a pause. Data that arrived during the pause may not have been read yet. */
    private long resumedNanos;

    private long isolatedSinceNanos;
    private boolean isolated;

    ClientFailureDetector(ClientSettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        lastNanos = clock.monotonicNanos();
        resumedNanos = -period().toNanos();
    }

    /** The interval between scans. */
    Duration period() {
        Duration part = settings.probeAfter().dividedBy(SCANS_PER_PROBE);
        return part.isZero() || part.compareTo(MAX_PERIOD) > 0 ? MAX_PERIOD : part;
    }

    /** The detector's clock, which excludes pauses. */
    long nowNanos() {
        return awakeNanos;
    }

    /** Starts a scan by advancing the detector's clock. */
    void startScan() {
        long now = clock.monotonicNanos();
        long maxStep = 2 * period().toNanos();
        long elapsed = now - lastNanos;
        lastNanos = now;
        long awake = awakeNanos + Math.min(elapsed, maxStep);
        if (elapsed > maxStep) {
            resumedNanos = awake;
        }
        awakeNanos = awake;
    }

    /** Checks one client. */
    Finding check(Session session) {
        long now = awakeNanos;
        long lastRead = session.connection.heardNanos();
        if (lastRead != session.lastReadNanos) {
            session.lastReadNanos = lastRead;
            session.seenNanos = now;
            session.isProbed = false;
            if (session.isEvicted) {
                return Finding.RECOVERED;
            }
        }
        if (session.isIdle()) {
            return Finding.HEALTHY;
        }
        if (now - session.heartbeatNanos >= settings.expiry().toNanos()) {
            return Finding.EXPIRED;
        }
        if (session.members.isEmpty()
                || settings.lostAfter().isZero()
                || settings.probeAfter().isZero()) {
            return Finding.HEALTHY;
        }
        if (!session.wasEverProbed) {
            // The first probe is delayed, so that the requests of many clients that join together are served first.
            session.wasEverProbed = lastNanos - session.createdNanos >= period().toNanos();
            return session.wasEverProbed ? Finding.NEEDS_PROBE : Finding.HEALTHY;
        }
        long idleNanos = now - session.seenNanos;
        if (!session.isProbed) {
            session.isProbed = idleNanos >= settings.probeAfter().toNanos();
            return session.isProbed ? Finding.NEEDS_PROBE : Finding.HEALTHY;
        }
        boolean isCaughtUp = now - resumedNanos >= period().toNanos();
        return isCaughtUp
                        && session.respondsToProbes
                        && idleNanos >= settings.lostAfter().toNanos()
                ? Finding.UNRESPONSIVE
                : Finding.HEALTHY;
    }

    /** Whether the client would be evicted if it became unresponsive. */
    boolean isMonitored(Session session) {
        return session.respondsToProbes && !session.members.isEmpty();
    }

    /**
     * Whether a client has sent something since the probing of the clients that are about to be evicted. This is true
     * for a healthy client except for brief moments.
     */
    boolean isResponsive(Session session) {
        return awakeNanos - session.seenNanos
                < settings.probeAfter().minus(period()).toNanos();
    }

    /**
     * Whether this broker seems to be isolated: so few clients are responsive that the fault is more likely in this
     * host or its network. Returns false again once that has lasted too long.
     *
     * @param responsive how many of the monitored clients are responsive
     */
    boolean isIsolated(int responsive, int monitored) {
        if (monitored - responsive < MIN_UNRESPONSIVE || responsive * 10 >= monitored * MIN_RESPONSIVE_OF_TEN) {
            isolated = false;
            return false;
        }
        if (!isolated) {
            isolated = true;
            isolatedSinceNanos = awakeNanos;
        }
        return awakeNanos - isolatedSinceNanos < settings.manySilent().toNanos();
    }
}
