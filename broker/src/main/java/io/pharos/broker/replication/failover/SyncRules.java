package io.pharos.broker.replication.failover;

import java.util.Set;
import java.util.TreeSet;

/** The master's two safety rules for the sync state set. The simulation weakens each to show that it is needed. */
class SyncRules {
    /** While a change is undecided, the controller may elect from either set, so the master waits for both. */
    Set<Long> awaited(Set<Long> committed, Set<Long> proposed) {
        Set<Long> both = new TreeSet<>(committed);
        both.addAll(proposed);
        return both;
    }

    /** A member must have everything that any master has confirmed, which the epoch's first record is after. */
    boolean mayJoin(long acknowledged, long confirmed, long markerEnd) {
        return acknowledged >= Math.max(confirmed, markerEnd);
    }
}
