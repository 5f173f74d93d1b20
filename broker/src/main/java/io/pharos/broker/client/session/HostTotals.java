package io.pharos.broker.client.session;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.TableLimit;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the use of a resource by client host, so that one host cannot use up the whole quota. A team with several hosts
 * can, so a reserve stays for the hosts that hold little. Not thread-safe. */
final class HostTotals {
    private final long maxPerHost;
    private final long maxTotal;
    private final OwnerCounts byHost = new OwnerCounts();
    private final TableLimit limit;
    private final AtomicLong total = new AtomicLong();

    HostTotals(TableLimit.Description description, long maxPerHost, long maxTotal) {
        limit = new TableLimit(description, () -> maxTotal, total::get, "host", byHost);
        this.maxPerHost = maxPerHost;
        this.maxTotal = maxTotal;
    }

    /** Whether a host may use the given additional amount. */
    boolean hasRoomFor(String host, long amount) {
        return amount <= maxPerHost - of(host) && limit.hasRoomFor(host, amount);
    }

    /** Adds a positive or negative amount to a host's use. */
    void change(String host, long delta) {
        total.addAndGet(delta);
        byHost.add(host, delta);
    }

    /** Lets an account count and report this resource, and returns it. */
    MemoryAccount countIn(MemoryAccount account) {
        account.report(limit);
        return account.countBy(total::get);
    }

    long of(String host) {
        return byHost.usedBy(host);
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
