package io.pharos.nameserver.route;

import java.time.Duration;

/**
 * The liveness state of a broker's registration connection: the time of the last received data, and whether a probe is
 * pending. Owned by the route writer. Times are monotonic.
 */
final class ConnectionLiveness {
    private static final int FIRST_PROBE_DIVISOR = 5;

    private final long connection;
    private long lastReceivedNanos;
    private long discountedNanos;
    private boolean everProbed;
    private boolean probePending;
    private long probedNanos;
    private boolean respondsToProbes;
    private boolean lost;
    private boolean spared;
    private long lostNanos;

    ConnectionLiveness(long connection, long lastReceivedNanos) {
        this.connection = connection;
        this.lastReceivedNanos = lastReceivedNanos;
    }

    long connection() {
        return connection;
    }

    long lastReceivedNanos() {
        return lastReceivedNanos;
    }

    /** Records when data was last received. */
    void onDataReceived(long nanos) {
        if (nanos - lastReceivedNanos <= 0) {
            return;
        }
        lastReceivedNanos = nanos;
        discountedNanos = 0;
        if (isProbePending() && nanos - probedNanos > 0) {
            // The broker sends data but ignores the probe. Until it responds again, inactivity proves nothing.
            respondsToProbes = false;
        }
    }

    void onProbeSent(long nowNanos) {
        everProbed = true;
        probePending = true;
        probedNanos = nowNanos;
    }

    void onProbeResponse() {
        probePending = false;
        respondsToProbes = true;
    }

    /** Whether a probe was sent and has no response yet. */
    boolean isProbePending() {
        return probePending;
    }

    /** Whether the broker responds to probes, so that a missing response is meaningful. */
    boolean respondsToProbes() {
        return respondsToProbes;
    }

    /** The time since the last received data, excluding discounted time. */
    long idleNanos(long nowNanos) {
        return nowNanos - lastReceivedNanos - discountedNanos;
    }

    /**
     * Discounts time in which this server was paused or possibly isolated, and caps the idle time at {@code atMost}.
     */
    void discountIdleTime(long nowNanos, long pausedNanos, Duration atMost) {
        long idle = Math.min(idleNanos(nowNanos) - pausedNanos, atMost.toNanos());
        discountedNanos = nowNanos - lastReceivedNanos - Math.max(0, idle);
    }

    /**
     * Whether to send a probe now; one is sent per idle period. The first probe is sent early, because a broker that
     * has never responded is never suspect, and an Apache RocketMQ 5.5.0 broker may never be idle for long: it requests
     * the cluster info every five seconds.
     */
    boolean isProbeDue(long nowNanos, Duration probeAfter) {
        long idle = everProbed ? probeAfter.toNanos() : probeAfter.toNanos() / FIRST_PROBE_DIVISOR;
        return !lost && idleNanos(nowNanos) >= idle && !(probePending && probedNanos - lastReceivedNanos >= 0);
    }

    /** Whether the connection is lost, or a broker that responds to probes has not responded in this idle period. */
    boolean isUnresponsiveFor(long nowNanos, Duration idle) {
        return lost
                || (respondsToProbes
                        && probePending
                        && probedNanos - lastReceivedNanos >= 0
                        && idleNanos(nowNanos) >= idle.toNanos());
    }

    void lost(long nowNanos) {
        lost = true;
        lostNanos = nowNanos;
    }

    /** Marks the loss as part of a mass failure: the brokers have until their deadlines to reconnect. */
    void spare() {
        spared = true;
    }

    boolean isLostFor(long nowNanos, Duration time) {
        return lost && !spared && nowNanos - lostNanos >= time.toNanos();
    }
}
