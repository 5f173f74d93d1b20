package io.pharos.remoting;

import io.pharos.base.Clock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The rate state of all connected peer addresses. The state of a disconnected peer is retained until its buckets have
 * refilled, which takes a second for requests, so that reconnecting does not reset a limit. The number of retained
 * entries is bounded. Thread-safe.
 */
final class PeerRates {
    /** An entry has about 300 bytes. An attacker with more addresses than this gains nothing from a reset limit. */
    static final int MAX_RETAINED = 50_000;

    private final PeerRate.Limits limits;
    private final Clock clock;
    private final ConcurrentHashMap<String, PeerRate> byPeer = new ConcurrentHashMap<>();
    private final AtomicInteger retained = new AtomicInteger();

    PeerRates(PeerRate.Limits limits, Clock clock) {
        this.limits = limits;
        this.clock = clock;
    }

    /** Returns the rate state of a peer, and counts one more connection for it. */
    PeerRate join(String peer) {
        return byPeer.compute(peer, (name, present) -> {
            PeerRate rate = present;
            if (rate == null) {
                rate = new PeerRate(name, limits, clock.monotonicNanos());
            } else if (rate.users == 0) {
                retained.decrementAndGet();
            }
            rate.users++;
            return rate;
        });
    }

    /** Counts one connection less for a rate state. */
    void leave(PeerRate left) {
        byPeer.computeIfPresent(left.peer(), (name, rate) -> {
            rate.users--;
            if (rate.users > 0) {
                return rate;
            }
            if (rate.isUnused(clock.monotonicNanos()) || retained.get() >= MAX_RETAINED) {
                return null;
            }
            retained.incrementAndGet();
            return rate;
        });
    }

    /** Removes the entries that have no connection and whose buckets have refilled. */
    void sweep() {
        if (retained.get() == 0) {
            return;
        }
        long now = clock.monotonicNanos();
        for (String peer : byPeer.keySet()) {
            byPeer.computeIfPresent(peer, (name, rate) -> {
                if (rate.users > 0 || !rate.isUnused(now)) {
                    return rate;
                }
                retained.decrementAndGet();
                return null;
            });
        }
    }

    /** The number of entries. */
    int size() {
        return byPeer.size();
    }
}
