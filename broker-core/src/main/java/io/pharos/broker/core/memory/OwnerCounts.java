package io.pharos.broker.core.memory;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts a table's entries by owner. Thread-safe. */
public final class OwnerCounts implements Owners {
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    /** A negative amount releases entries. */
    public void add(String owner, long amount) {
        if (amount != 0) {
            counts.merge(owner, amount, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    @Override
    public long usedBy(String owner) {
        return counts.getOrDefault(owner, 0L);
    }

    @Override
    public Collection<String> names() {
        return counts.keySet();
    }
}
