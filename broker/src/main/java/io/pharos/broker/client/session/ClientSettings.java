package io.pharos.broker.client.session;

import java.time.Duration;

/**
 * The settings of client failure detection, rebalance notifications and admission. Immutable.
 *
 * @param probeAfter the idle time after which a consumer's connection is probed; zero disables probes and the eviction
 *     of unresponsive consumers
 * @param lostAfter the idle time after which a consumer that has not responded to a probe loses its memberships; zero
 *     for never
 * @param expiry the time without a heartbeat after which a client loses its memberships; 120 s in Apache RocketMQ
 * @param lossWithin the time after which the operating system should give up on a client's host; zero keeps the
 *     system's default
 * @param window a member is notified of changes at most once per window on average, and at most one window late
 * @param manySilent the maximum time for which evictions are suspended when nearly all consumers become unresponsive
 *     together
 * @param refuseDuplicates whether to reject a client id that is in use on another live connection
 * @param refuseDifferences whether to reject a consumer whose subscriptions differ from its group's
 * @param mostBytes the maximum heap size of the heartbeat data of all clients
 */
public record ClientSettings(
        Duration probeAfter,
        Duration lostAfter,
        Duration expiry,
        Duration lossWithin,
        Duration window,
        Duration manySilent,
        boolean refuseDuplicates,
        boolean refuseDifferences,
        long mostBytes) {
    /** Probes a consumer after 5 s without traffic, and evicts it after 10 s. */
    public static final ClientSettings DEFAULT = new ClientSettings(
            Duration.ofSeconds(5),
            Duration.ofSeconds(10),
            Duration.ofSeconds(120),
            Duration.ofSeconds(10),
            Duration.ofMillis(200),
            Duration.ofSeconds(30),
            false,
            false,
            64L << 20);

    /**
     * The time after which the operating system should give up on the host of a consumer that responds to probes.
     * Probes detect its loss sooner. A shorter timeout would close all connections, and so evict all consumers, during
     * an outage of the broker's own network.
     */
    Duration probedConsumerTimeout() {
        Duration timeout = lostAfter.plus(manySilent);
        boolean isProbed = !probeAfter.isZero() && !lostAfter.isZero();
        return isProbed && timeout.compareTo(lossWithin) > 0 ? timeout : lossWithin;
    }
}
