package io.pharos.protocol.internal.roster;

import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A broker group that has registered at some time.
 *
 * @param stamp orders the versions of this entry; wall-clock milliseconds, or higher
 * @param replicas the last address of each broker id
 */
public record RosterEntry(String name, String cluster, State state, long stamp, SortedMap<Long, String> replicas) {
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

    public RosterEntry {
        replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
    }

    /** The next version. */
    public RosterEntry with(State next, SortedMap<Long, String> addresses, long nowMillis) {
        return new RosterEntry(name, cluster, next, Math.max(nowMillis, stamp + 1), addresses);
    }

    /** The later of two versions. The result does not depend on their order, so name servers converge. */
    public static RosterEntry later(RosterEntry one, RosterEntry other) {
        return ORDER.compare(one, other) >= 0 ? one : other;
    }
}
