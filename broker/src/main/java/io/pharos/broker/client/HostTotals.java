package io.pharos.broker.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the use of a resource by client host, so that one host cannot use up the whole quota. Not thread-safe. */
final class HostTotals {
    private final long maxPerHost;
    private final long maxTotal;
    private final Map<String, Long> byHost = new HashMap<>();
    private final AtomicLong total = new AtomicLong();

    HostTotals(long maxPerHost, long maxTotal) {
        this.maxPerHost = maxPerHost;
        this.maxTotal = maxTotal;
    }

    /** Whether a host may use the given additional amount. */
    boolean hasRoomFor(String host, long amount) {
        return amount <= Math.min(maxPerHost - of(host), maxTotal - total.get());
    }

    /** Adds a positive or negative amount to a host's use. */
    void change(String host, long delta) {
        if (delta != 0) {
            total.addAndGet(delta);
            byHost.merge(host, delta, (before, change) -> before + change == 0 ? null : (Long) (before + change));
        }
    }

    long of(String host) {
        return byHost.getOrDefault(host, 0L);
    }

    long maxPerHost() {
        return maxPerHost;
    }

    long maxTotal() {
        return maxTotal;
    }

    long total() {
        return total.get();
    }
}
