package io.pharos.nameserver.watch;

import java.time.Duration;

/**
 * The limits of route watch. Immutable.
 *
 * @param topicsPerConnection topics that one connection may watch; 1 or more
 * @param subscriptions the maximum number of pairs of connection and topic; 1 or more
 * @param bytes the maximum estimated memory of all subscriptions; 1 or more
 * @param pendingBytes the bytes of pushes not yet written to sockets, above which no new push starts; 1 or more
 * @param coalescing the minimum interval between pushes, during which changes are collected; zero or more
 * @param patience the time that a client has to read one push before its connection is closed; positive
 */
public record WatchLimits(
        int topicsPerConnection,
        int subscriptions,
        long bytes,
        long pendingBytes,
        Duration coalescing,
        Duration patience) {
    /** The defaults. */
    public static final WatchLimits DEFAULT =
            new WatchLimits(10_000, 500_000, 48L << 20, 32L << 20, Duration.ofMillis(20), Duration.ofSeconds(30));
}
