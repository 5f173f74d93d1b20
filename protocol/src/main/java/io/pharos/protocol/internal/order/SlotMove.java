package io.pharos.protocol.internal.order;

import io.pharos.protocol.internal.order.Slots.Place;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A change of a topic's slots. Immutable. Its JSON form is stored.
 *
 * @param waitsForRoutes whether groups also wait for the messages that enter the old queues late, by an old route or by a commit
 * @param lost the broker groups that were removed by force, for whose messages nothing waits; {@link ReleaseSlots#ALL} for all
 * @param routeUse {@code ORDER_CONF} in a step of a {@link Detour}, {@code QUEUES_ONLY} if a producer has ruled that out, or else null
 * @param kind null in a move that a command makes, and in one that Pharos 1.3 or 1.4 has stored
 * @param formulas those of the sends that have named their key, for a master that has restarted since; may be null
 */
public record SlotMove(
        Slots from,
        Slots to,
        boolean waitsForRoutes,
        List<String> lost,
        @Nullable RouteUse routeUse,
        @Nullable Kind kind,
        @Nullable List<GetSlots.Placement> formulas) {
    /** Covers an upgrade between two steps. */
    private static final Duration EARLIER_STEP_TIME = Duration.ofMinutes(10);

    /** The reason for a move. The names are stored. */
    public enum Kind {
        /** First slots, or a new formula. No key moves. */
        RECORD,

        /** The keys go where they belong, and groups wait only for their backlog. */
        DIRECT,

        /** A step that lasts until the earlier transactions have ended. */
        TRANSACTIONS,

        /** The keys gather for a route grace period, and further steps follow. */
        STEP,

        LAST_STEP,

        /** The keys of a group that restarts stay with the others until the writable queues change, and then gather again. */
        PARKED
    }

    /** A move that a command records. */
    public SlotMove(Slots from, Slots to, boolean waitsForRoutes, List<String> lost) {
        this(from, to, waitsForRoutes, lost, null, null, null);
    }

    /** A move that Pharos 1.3 or 1.4 has stored does not say whether its step is the last one. */
    public Kind kindAt(long nowMillis) {
        boolean mayGoOn = !to.isPlain()
                || (nowMillis - to.version() < EARLIER_STEP_TIME.toMillis()
                        && !participants().isEmpty());
        return kind != null ? kind : waitsForRoutes && mayGoOn ? Kind.STEP : Kind.DIRECT;
    }

    /** The slots to which the route is limited. Producers that follow it take no part in a step for transactions. */
    public Slots published() {
        return kind == Kind.TRANSACTIONS && gathers() ? to.ended() : to;
    }

    private boolean isDetour() {
        return routeUse == RouteUse.ORDER_CONF;
    }

    /** Whether any key may change its slot. Otherwise whole slots move. */
    public boolean remapsKeys() {
        return from.isFixed()
                && to.isFixed()
                && (from.unified() != to.unified()
                        || from.places().size() != to.places().size());
    }

    /** Whether all keys go to one queue. They then come from each queue that producers have used, with or without a slot. */
    private boolean gathers() {
        return remapsKeys() && to.places().size() == 1;
    }

    /** The other queues that may have earlier messages of the keys that a queue has after the move. */
    public Set<Place> sourcesOf(Place target) {
        if (!remapsKeys() || from.unified() || gathers()) {
            return lateSourcesOf(target);
        }
        Set<Place> all = new HashSet<>(to.places().contains(target) ? from.places() : List.of());
        all.remove(target);
        return all;
    }

    /** Those of them to which producers with an old route may go on sending these keys. */
    public Set<Place> lateSourcesOf(Place target) {
        if (!isDetour()) {
            return sourcesByRemainder(target);
        }
        Set<Place> after = new HashSet<>(to.places());
        Set<Place> sources = new HashSet<>(after.contains(target) ? from.places() : List.of());
        if (sources.contains(target)) {
            sources.removeAll(after);
        }
        return sources;
    }

    /** The queues from which a key can come if its slot is the remainder of its hash. */
    private Set<Place> sourcesByRemainder(Place target) {
        List<Place> before = from.places();
        List<Place> after = to.places();
        int period = gcd(before.size(), after.size());
        Set<Place> sources = new HashSet<>();
        for (int slot = 0; slot < after.size(); slot++) {
            for (int old = slot % period; after.get(slot).equals(target) && old < before.size(); old += period) {
                sources.add(before.get(old));
            }
        }
        if (gathers() && after.contains(target)) {
            sources.addAll(Slots.of(from.queues(), true).places());
        }
        sources.remove(target);
        return sources;
    }

    /** The broker groups that give or get keys. */
    public Set<String> participants() {
        Set<String> names = new TreeSet<>();
        List<Place> before = from.places();
        List<Place> after = to.places();
        if (remapsKeys() || isDetour()) {
            names.addAll(from.owners());
            names.addAll(to.owners());
            names.addAll(gathers() ? from.queues().keySet() : Set.of());
        }
        for (int slot = 0; slot < Math.min(before.size(), after.size()); slot++) {
            if (!before.get(slot).equals(after.get(slot))) {
                names.add(before.get(slot).broker());
                names.add(after.get(slot).broker());
            }
        }
        return names;
    }

    private static int gcd(int first, int second) {
        return second == 0 ? first : gcd(second, first % second);
    }
}
