package io.pharos.protocol.internal.roster;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
 * @param admissionStamp the stamp of the version that last became, or ceased to be, {@link State#OUTDATED}; 0 for none
 * @param missedChange whether a member has missed a change of rights since its master last registered
 * @param master null unless the last master had a store id
 * @param formerName {@code CLUSTER/NAME} before the group's last rename; null for none
 */
public record RosterEntry(
        String name,
        String cluster,
        State state,
        long stamp,
        SortedMap<Long, String> replicas,
        SortedMap<Long, String> stores,
        @Nullable LostStore lostStore,
        long admissionStamp,
        boolean missedChange,
        @Nullable MasterStore master,
        @Nullable String formerName) {
    /** A name server that has not learned that a group is outdated cannot undo that by accepting its registration. */
    private static final Comparator<RosterEntry> ORDER = Comparator.comparingLong(RosterEntry::admissionStamp)
            .thenComparingLong(RosterEntry::stamp)
            // An entry that an earlier release has stored lacks these fields.
            .thenComparing(entry -> entry.master != null || entry.formerName != null)
            .thenComparingLong(RosterEntry::progress)
            .thenComparing(RosterEntry::toString);

    /** The names are stored. */
    public enum State {
        /** Commands must reach it. */
        MEMBER,
        /** It was drained or removed, and may be absent. It is a member again when it returns. */
        RETIRED,
        /** It is retired, and has missed a deletion, a purge or a change of rights, so its old store must not serve again. */
        OUTDATED
    }

    /** The store that the master had before, and its last address. */
    public record LostStore(String id, String address) {}

    /**
     * The store of the group's last master. It stays when another replica takes that master's address.
     *
     * @param origin see {@link StoreClaim}
     * @param isGivenUp whether the group was retired since, so that another store is no loss
     * @param change the id of the change that brought this store's log; empty for none
     * @param superseded the ids of earlier stores that may have revoked rights or deleted topics, the latest first
     * @param run the latest that the store has registered; null if it lists none
     * @param runMillis when that run was last seen to make progress, or to begin
     */
    public record MasterStore(
            String id,
            String address,
            long origin,
            boolean isGivenUp,
            String change,
            long changedMillis,
            List<String> superseded,
            StoreRuns.@Nullable Run run,
            long runMillis) {
        public MasterStore givenUp() {
            return new MasterStore(id, address, origin, true, change, changedMillis, superseded, run, runMillis);
        }

        public MasterStore withSuperseded(List<String> stores) {
            return new MasterStore(id, address, origin, isGivenUp, change, changedMillis, stores, run, runMillis);
        }

        public MasterStore withRun(StoreRuns.Run latest, long nowMillis) {
            return new MasterStore(
                    id, address, origin, isGivenUp, change, changedMillis, superseded, latest, nowMillis);
        }
    }

    public RosterEntry {
        replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
        stores = Collections.unmodifiableSortedMap(new TreeMap<>(stores));
    }

    /** An entry without stores. */
    public RosterEntry(String name, String cluster, State state, long stamp, SortedMap<Long, String> replicas) {
        this(name, cluster, state, stamp, replicas, new TreeMap<>(), null, 0, false, null, null);
    }

    /** How far the master's latest run has come; 0 if that is unknown. It grows within one version of the entry. */
    public long progress() {
        return master == null || master.run == null ? 0 : master.run.progress();
    }

    public boolean hasLost(@Nullable String store) {
        return lostStore != null && lostStore.id.equals(store);
    }

    /** In another state, which also accepts the master's store. */
    public RosterEntry in(State next) {
        return new RosterEntry(
                name, cluster, next, stamp, replicas, stores, null, admissionStamp, false, master, formerName);
    }

    public RosterEntry with(SortedMap<Long, String> addresses, SortedMap<Long, String> ids, @Nullable LostStore lost) {
        return new RosterEntry(
                name, cluster, state, stamp, addresses, ids, lost, admissionStamp, missedChange, master, formerName);
    }

    public RosterEntry withMissedChange(boolean missed) {
        return new RosterEntry(
                name, cluster, state, stamp, replicas, stores, lostStore, admissionStamp, missed, master, formerName);
    }

    public RosterEntry withMaster(@Nullable MasterStore store) {
        return new RosterEntry(
                name,
                cluster,
                state,
                stamp,
                replicas,
                stores,
                lostStore,
                admissionStamp,
                missedChange,
                store,
                formerName);
    }

    /** The same group under another name. */
    public RosterEntry renamed(String nextCluster, String nextName) {
        return new RosterEntry(
                nextName,
                nextCluster,
                state,
                stamp,
                replicas,
                stores,
                lostStore,
                admissionStamp,
                missedChange,
                master,
                cluster + "/" + name);
    }

    /** As the version after another one; null for the first. */
    public RosterEntry after(@Nullable RosterEntry before, long nowMillis) {
        long next = Math.max(nowMillis, before == null ? 1 : before.stamp + 1);
        long admission = before == null
                ? 0
                : (before.state == State.OUTDATED) == (state == State.OUTDATED) ? before.admissionStamp : next;
        return new RosterEntry(
                name, cluster, state, next, replicas, stores, lostStore, admission, missedChange, master, formerName);
    }

    /** The later of two versions. The result does not depend on their order, so name servers converge. */
    public static RosterEntry later(RosterEntry one, RosterEntry other) {
        return ORDER.compare(one, other) >= 0 ? one.knowing(other) : other.knowing(one);
    }

    /** A name server that has missed the acceptance of a store reports the loss again, with a higher stamp and older knowledge. */
    private RosterEntry knowing(RosterEntry earlier) {
        MasterStore accepted = earlier.master;
        if (lostStore == null || master == null || accepted == null || earlier.lostStore != null) {
            return this;
        }
        return accepted.id.equals(master.id) && accepted.superseded.contains(lostStore.id)
                ? with(replicas, stores, null)
                        .withMaster(master.withSuperseded(accepted.superseded))
                        .after(this, stamp)
                : this;
    }
}
