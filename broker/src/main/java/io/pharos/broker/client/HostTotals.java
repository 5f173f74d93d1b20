package io.pharos.broker.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** How much clients have of something, by their host: one host cannot use up what there is for all. Not thread-safe. */
final class HostTotals {
    private final long mostOfAHost;
    private final long most;
    private final Map<String, Long> byHost = new HashMap<>();
    private final AtomicLong total = new AtomicLong();

    /** Nobody has anything yet. */
    HostTotals(long mostOfAHost, long most) {
        this.mostOfAHost = mostOfAHost;
        this.most = most;
    }

    /** Whether a host may have so much more. */
    boolean hasRoomFor(String host, long more) {
        return more <= Math.min(mostOfAHost - of(host), most - total.get());
    }

    /** A host has more now, or less. */
    void change(String host, long by) {
        if (by != 0) {
            total.addAndGet(by);
            byHost.merge(host, by, (before, change) -> before + change == 0 ? null : (Long) (before + change));
        }
    }

    long of(String host) {
        return byHost.getOrDefault(host, 0L);
    }

    long mostOfAHost() {
        return mostOfAHost;
    }

    long most() {
        return most;
    }

    long total() {
        return total.get();
    }
}
