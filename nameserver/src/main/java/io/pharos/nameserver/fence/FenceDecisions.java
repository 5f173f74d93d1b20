package io.pharos.nameserver.fence;

import io.pharos.protocol.extension.FenceDecision;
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
final class FenceDecisions {
    /**
     * How long a lifted or expired fence is retained as a tombstone, so that a peer that still has the fence removes
     * it. A peer that was offline for longer restores the fence. That is the safe outcome: an operator sees it and
     * lifts it again.
     */
    static final Duration MEMORY = Duration.ofDays(30);

    static final FenceDecisions NONE = new FenceDecisions(new TreeMap<>());

    private final SortedMap<FenceKey, FenceDecision> byKey;

    private FenceDecisions(SortedMap<FenceKey, FenceDecision> byKey) {
        this.byKey = Collections.unmodifiableSortedMap(byKey);
    }

    static FenceDecisions of(Collection<FenceDecision> decisions) {
        return NONE.merge(decisions);
    }

    /** Merges newer decisions. Returns this instance if none is newer. */
    FenceDecisions merge(Collection<FenceDecision> others) {
        SortedMap<FenceKey, FenceDecision> merged = new TreeMap<>(byKey);
        boolean changed = false;
        for (FenceDecision other : others) {
            FenceDecision own = merged.get(other.key());
            if (own == null || other.compareTo(own) > 0) {
                merged.put(other.key(), other);
                changed = true;
            }
        }
        return changed ? new FenceDecisions(merged) : this;
    }

    /** Drops decisions that ended more than {@link #MEMORY} ago. Returns this instance if there are none. */
    FenceDecisions forget(long nowMillis) {
        long limit = nowMillis - MEMORY.toMillis();
        if (byKey.values().stream().noneMatch(decision -> decision.overSinceMillis() < limit)) {
            return this;
        }
        SortedMap<FenceKey, FenceDecision> rest = new TreeMap<>(byKey);
        rest.values().removeIf(decision -> decision.overSinceMillis() < limit);
        return new FenceDecisions(rest);
    }

    @Nullable
    FenceDecision get(FenceKey key) {
        return byKey.get(key);
    }

    /** All decisions in key order, including lifted and expired fences. */
    List<FenceDecision> all() {
        return List.copyOf(byKey.values());
    }

    /** The decisions that stop writes at the given time, in key order. */
    List<FenceDecision> inForce(long nowMillis) {
        return byKey.values().stream()
                .filter(decision -> decision.holdsAt(nowMillis))
                .toList();
    }

    int size() {
        return byKey.size();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FenceDecisions that && byKey.equals(that.byKey);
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
