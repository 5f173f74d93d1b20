package io.pharos.nameserver.route;

import java.time.Duration;

/**
 * The settings of broker failure detection. Immutable.
 *
 * @param probeAfter the idle time after which a broker is probed; zero disables probes and suspicion
 * @param suspectAfter the idle time after which a broker that used to respond is suspect; longer than
 *     {@code probeAfter}
 * @param disbelief how long this server assumes that it is isolated when many brokers are unresponsive while others
 *     respond; zero disables isolation detection
 */
public record Liveness(Duration probeAfter, Duration suspectAfter, Duration disbelief) {
    /** The behavior of Apache RocketMQ: there are no probes, and an inactive broker is removed at its deadline. */
    public static final Liveness DEADLINES_ALONE = new Liveness(Duration.ZERO, Duration.ofSeconds(10), Duration.ZERO);

    boolean probes() {
        return !probeAfter.isZero();
    }

    /** The time from a probe until the broker becomes suspect. */
    Duration probeTimeout() {
        return probes() ? suspectAfter.minus(probeAfter) : suspectAfter.dividedBy(2);
    }
}
