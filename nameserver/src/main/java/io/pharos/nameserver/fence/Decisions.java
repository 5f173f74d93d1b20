package io.pharos.nameserver.fence;

import io.pharos.protocol.extension.Decision;
import io.pharos.protocol.extension.FenceKey;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest decision for each key. Merging is commutative, associative and idempotent, so name servers converge
 * regardless of the order and number of exchanges. Immutable.
 */
final class Decisions {
    /**
     * How long a lifted or expired fence is retained as a tombstone, so that a peer that still has the fence removes
     * it. A peer that was offline for longer restores the fence. That is the safe outcome: an operator sees it and
     * lifts it again.
     */
    static final Duration MEMORY = Duration.ofDays(30);

    static final Decisions NONE = new Decisions(new TreeMap<>());

    private final SortedMap<FenceKey, Decision> byKey;

    private Decisions(SortedMap<FenceKey, Decision> byKey) {
        this.byKey = Collections.unmodifiableSortedMap(byKey);
    }

    static Decisions of(Collection<Decision> decisions) {
        return NONE.merge(decisions);
    }

    /** Merges newer decisions. Returns this instance if none is newer. */
    Decisions merge(Collection<Decision> others) {
        SortedMap<FenceKey, Decision> merged = new TreeMap<>(byKey);
        boolean changed = false;
        for (Decision other : others) {
            Decision own = merged.get(other.key());
            if (own == null || other.compareTo(own) > 0) {
                merged.put(other.key(), other);
                changed = true;
            }
        }
        return changed ? new Decisions(merged) : this;
    }

    /** Drops decisions that ended more than {@link #MEMORY} ago. Returns this instance if there are none. */
    Decisions forget(long nowMillis) {
        long limit = nowMillis - MEMORY.toMillis();
        if (byKey.values().stream().noneMatch(decision -> decision.overSinceMillis() < limit)) {
            return this;
        }
        SortedMap<FenceKey, Decision> rest = new TreeMap<>(byKey);
        rest.values().removeIf(decision -> decision.overSinceMillis() < limit);
        return new Decisions(rest);
    }

    @Nullable
    Decision get(FenceKey key) {
        return byKey.get(key);
    }

    /** All decisions in key order, including lifted and expired fences. */
    List<Decision> all() {
        return List.copyOf(byKey.values());
    }

    /** The decisions that stop writes at the given time, in key order. */
    List<Decision> inForce(long nowMillis) {
        return byKey.values().stream()
                .filter(decision -> decision.holdsAt(nowMillis))
                .toList();
    }

    int size() {
        return byKey.size();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Decisions that && byKey.equals(that.byKey);
    }

    @Override
    public int hashCode() {
        return byKey.hashCode();
    }

    @Override
    public String toString() {
        return byKey.values().toString();
    }
}
