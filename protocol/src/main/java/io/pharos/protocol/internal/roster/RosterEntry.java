package io.pharos.protocol.internal.roster;

import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A broker group that has registered at some time.
 *
 * @param stamp orders the versions of this entry; wall-clock milliseconds, or higher
 * @param replicas the last address of each broker id
 * @param stores the last {@link StoreId} of each broker id that has one
 * @param lostStore null unless the master has a store that the group never had, and no operator has accepted it
 */
public record RosterEntry(
        String name,
        String cluster,
        State state,
        long stamp,
        SortedMap<Long, String> replicas,
        SortedMap<Long, String> stores,
        @Nullable LostStore lostStore) {
    private static final Comparator<RosterEntry> ORDER =
            Comparator.comparingLong(RosterEntry::stamp).thenComparing(RosterEntry::toString);

    /** The names are stored. */
    public enum State {
        /** Commands must reach it. */
        MEMBER,
        /** It was drained or removed, and may be absent. It is a member again when it returns. */
        RETIRED,
        /** It has missed a deletion or a change of rights while it was retired, so its old store must not serve again. */
        OUTDATED
    }

    /** The store that the master had before, and its last address. */
    public record LostStore(String id, String address) {}

    public RosterEntry {
        replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
        stores = Collections.unmodifiableSortedMap(new TreeMap<>(stores));
    }

    /** An entry without stores. */
    public RosterEntry(String name, String cluster, State state, long stamp, SortedMap<Long, String> replicas) {
        this(name, cluster, state, stamp, replicas, new TreeMap<>(), null);
    }

    /** In another state, which also accepts the master's store. */
    public RosterEntry in(State next) {
        return new RosterEntry(name, cluster, next, stamp, replicas, stores, null);
    }

    public RosterEntry with(SortedMap<Long, String> addresses, SortedMap<Long, String> ids, @Nullable LostStore lost) {
        return new RosterEntry(name, cluster, state, stamp, addresses, ids, lost);
    }

    /** As the next version. */
    public RosterEntry stamped(long nowMillis) {
        return new RosterEntry(name, cluster, state, Math.max(nowMillis, stamp + 1), replicas, stores, lostStore);
    }

    /** The later of two versions. The result does not depend on their order, so name servers converge. */
    public static RosterEntry later(RosterEntry one, RosterEntry other) {
        return ORDER.compare(one, other) >= 0 ? one : other;
    }
}
