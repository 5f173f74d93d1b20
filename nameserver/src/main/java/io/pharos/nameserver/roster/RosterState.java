package io.pharos.nameserver.roster;

import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.RemovedGroups.Removal;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.LostStore;
import io.pharos.protocol.internal.roster.RosterEntry.MasterStore;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.route.Names;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The roster of one name server, and all its transitions. It is immutable, does no I/O, and is given the time in epoch milliseconds.
 *
 * <pre>
 * group     event                                          next
 * none      a broker registers                             MEMBER
 * none      a running broker remembers the group           its last state
 * MEMBER    drain or removal, also one that a broker tells RETIRED
 * MEMBER    its store registers under a free name          RETIRED, and that name is the MEMBER
 * MEMBER    the only broker's address has a new name       RETIRED
 * RETIRED   a broker returns                               MEMBER
 * RETIRED   a command notes that it needs an undrain       OUTDATED, which refuses its stores
 * RETIRED   a former store registers                       OUTDATED
 * OUTDATED  undrain, or a master with an empty store       MEMBER
 *
 * store     event                                          next
 * present   a master registers with another one            lost; former if the group was not a MEMBER
 * lost      it registers                                   present; a secured store that had its address is former
 * lost      an operator sets the group's state             former
 * former    it registers                                   refused, because it may have revoked rights
 * former    undrain                                        present when it registers
 * present   it registers under another name or address     refused as a copy if the original runs, if it was refused
 *                                                          as one before, or if it lacks the latest run
 * slave's   it registers as a master at another address    refused as a copy if that slave or the master runs
 * any       it comes from other name servers, and says so  refused as a copy, except at a recorded address
 * unknown   it says that it is a copy in this cluster      refused, because the roster may have lost its original
 * </pre>
 *
 * <p>A store is known by its id, and under a controller by the origin of its log too.
 */
public record RosterState(SortedMap<String, RosterEntry> groups) {
    public static final RosterState EMPTY = new RosterState(Collections.emptySortedMap());
    public static final int MAX_GROUPS = 1_000;
    static final int MAX_REPLICAS = 16;

    /** Why a store must not serve. */
    public enum Reason {
        /** Its original is registered, but may be a killed container whose connection has not ended yet. */
        POSSIBLE_COPY,
        COPY,
        NEEDS_UNDRAIN,
        FORMER_STORE
    }

    /** {@code group} is the one that the store belongs to. */
    public record Refusal(Reason reason, String group) {}

    /**
     * The decision on a registration.
     *
     * @param next also after a refusal
     * @param displaced the other group whose place the applicant takes
     */
    public record Admission(
            RosterState next,
            @Nullable String displaced,
            boolean isRename,
            @Nullable Refusal refusal) {
        private Admission refusing(Reason reason, RosterEntry group) {
            return new Admission(next, displaced, isRename, new Refusal(reason, group.name()));
        }
    }

    public Optional<RosterEntry> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    public boolean isIn(String name, State state) {
        return find(name).filter(group -> group.state() == state).isPresent();
    }

    public Stream<RosterEntry> all() {
        return groups.values().stream();
    }

    /**
     * Decides whether a broker may register. {@link #registered} follows once the routes have accepted it too.
     *
     * @param rivals the addresses of a group's running brokers, without the applicant's own
     */
    public Admission admit(Applicant applicant, Function<String, List<String>> rivals, long now) {
        Admission admission = new Admission(this, null, false, null);
        Optional<RosterEntry> former = formerGroupOf(applicant);
        if (former.isPresent()) {
            return admission.refusing(Reason.FORMER_STORE, former.get());
        }
        // The routes refuse an invalid identity, which must not rename a group first.
        if (Names.brokerNameProblem(applicant.name()) == null
                && Names.clusterNameProblem(applicant.broker().cluster()) == null
                && Names.addressProblem(applicant.address()) == null) {
            admission = place(applicant, rivals, now);
        }
        RosterEntry group = admission.next.groups.get(applicant.name());
        if (group == null || admission.refusal != null) {
            return admission;
        }
        boolean isFormerLog = isFormerLog(group, applicant);
        boolean isFormer = isFormerLog || isFormerStore(group, applicant.claim());
        if (group.state() == State.OUTDATED) {
            // Only its topics show the old data in a restored backup, or in a store without an id.
            boolean hasOldData = isFormer || lists(group, applicant.claim()) || applicant.hasTopics();
            return hasOldData ? admission.refusing(Reason.NEEDS_UNDRAIN, group) : admission;
        } else if (!isFormer) {
            return admission;
        }
        // Undrain locks out the present store, so the operator must have chosen this one, by a removal or a forced
        // election.
        boolean isChosen = group.state() == State.RETIRED
                || (isFormerLog && group.replicas().containsValue(applicant.address()));
        List<String> running = rivals.apply(group.name());
        // The slaves of an elected master follow its log, so only another master counts against it.
        if (!isChosen || (isFormerLog ? running.contains(masterAddress(group)) : !running.isEmpty())) {
            return admission.refusing(Reason.FORMER_STORE, group);
        }
        return new Admission(
                admission.next.set(group.name(), State.OUTDATED, now),
                admission.displaced,
                admission.isRename,
                new Refusal(Reason.NEEDS_UNDRAIN, group.name()));
    }

    /** Handles a known store under a new name or address, and a new name at a known address. */
    private Admission place(Applicant applicant, Function<String, List<String>> rivals, long now) {
        Admission unchanged = new Admission(this, null, false, null);
        StoreClaim claim = applicant.claim();
        String store = claim.id();
        RosterEntry own = groups.get(applicant.name());
        if (store == null) {
            return unchanged;
        }
        if (own != null && !own.replicas().containsValue(applicant.address())) {
            Reason copy = copyAtNewAddress(own, applicant, store, rivals.apply(own.name()));
            if (copy != null) {
                return unchanged.refusing(copy, own);
            }
        }
        if (own != null && (own.lostStore() == null ? lists(own, claim) : own.hasLost(store))) {
            return unchanged;
        }
        boolean isNameFree = own == null || own.state() != State.MEMBER;
        RosterEntry holder = all().filter(group -> !group.equals(own) && lists(group, claim))
                .max(Comparator.comparing((RosterEntry group) -> has(group, claim))
                        .thenComparingLong(RosterEntry::stamp))
                .orElse(null);
        if (holder == null && own == null && claim.isRefusedCopy()) {
            return new Admission(this, null, false, new Refusal(Reason.COPY, applicant.name()));
        } else if (holder == null) {
            return isNameFree ? succeed(applicant, rivals, now) : unchanged;
        }
        Reason copy = copyOf(holder, claim, !rivals.apply(holder.name()).isEmpty());
        if (copy != null) {
            // Pharos 1.1 has accepted copies, which have messages of their own by now.
            return claim.runs().ownName().equals(applicant.name()) ? unchanged : unchanged.refusing(copy, holder);
        } else if (!isNameFree) {
            return unchanged;
        }
        // The old name stays as a retired entry, or a peer would bring it back.
        RosterState next = put(holder.renamed(applicant.broker().cluster(), applicant.name()), now)
                .put(holder.in(State.RETIRED).with(new TreeMap<>(), new TreeMap<>(), null), now);
        return new Admission(next, holder.name(), true, null);
    }

    /** Null unless a broker has a copy of a store of its own group. A slave's store may move and become the master once both have stopped. */
    private static @Nullable Reason copyAtNewAddress(
            RosterEntry group, Applicant applicant, String store, List<String> running) {
        StoreClaim claim = applicant.claim();
        if (claim.isClone() && group.state() == State.MEMBER) {
            return Reason.COPY;
        } else if (!applicant.isMaster() || claim.origin() != 0 || !lists(group, claim)) {
            return null;
        } else if (store.equals(group.stores().get(0L))) {
            return copyOf(group, claim, running.contains(masterAddress(group)));
        }
        boolean isOriginalRunning = group.replicas().entrySet().stream()
                .filter(replica ->
                        replica.getKey() == 0 || store.equals(group.stores().get(replica.getKey())))
                .anyMatch(replica -> running.contains(replica.getValue()));
        return isOriginalRunning ? Reason.POSSIBLE_COPY : null;
    }

    /** Null if the store is the group's own, renamed or moved. */
    private static @Nullable Reason copyOf(RosterEntry group, StoreClaim claim, boolean isOriginalRunning) {
        if (claim.isClone() || !(has(group, claim) || claim.runs().isChosen())) {
            return Reason.COPY;
        }
        return isOriginalRunning ? Reason.POSSIBLE_COPY : null;
    }

    /** Whether a store has the latest run of a group, or is not known to lack it. */
    private static boolean has(RosterEntry group, StoreClaim claim) {
        MasterStore master = group.master();
        return master == null || !master.id().equals(claim.id()) || claim.runs().continues(master.run());
    }

    /** A container without a volume returns with a new name and a new store. It succeeds a cluster's only broker at its address. */
    private Admission succeed(Applicant applicant, Function<String, List<String>> rivals, long now) {
        List<RosterEntry> members = all().filter(group -> group.state() == State.MEMBER
                        && group.cluster().equals(applicant.broker().cluster()))
                .toList();
        RosterEntry only = members.size() == 1 ? members.get(0) : null;
        return only != null
                        && only.replicas().size() == 1
                        && applicant.addresses().containsAll(only.replicas().values())
                        && rivals.apply(only.name()).isEmpty()
                ? new Admission(set(only.name(), State.RETIRED, now), only.name(), false, null)
                : new Admission(this, null, false, null);
    }

    /** The other group that has continued without a broker's store. A disk that it only had by mistake may return to its own group. */
    private Optional<RosterEntry> formerGroupOf(Applicant applicant) {
        StoreClaim claim = applicant.claim();
        RosterEntry own = groups.get(applicant.name());
        if (own != null && (lists(own, claim) || own.hasLost(claim.id()))) {
            return Optional.empty();
        }
        // The entry that a rename leaves has no replicas, and decides only for its own name.
        return all().filter(group -> !group.equals(own) && !group.replicas().isEmpty() && isFormerStore(group, claim))
                .filter(group -> !(group.cluster() + "/" + applicant.name()).equals(group.formerName()))
                .findFirst();
    }

    /** An elected master with the group's present log has copied that log since. */
    private static boolean isFormerStore(RosterEntry group, StoreClaim claim) {
        MasterStore master = group.master();
        return master != null
                && master.superseded().stream().anyMatch(store -> store.equals(claim.id()))
                && (claim.origin() == 0 || claim.origin() != master.origin());
    }

    private static boolean isFormerLog(RosterEntry group, Applicant applicant) {
        MasterStore master = group.master();
        long origin = applicant.claim().origin();
        return master != null
                && applicant.isMaster()
                && origin != 0
                && origin != master.origin()
                && master.superseded().contains(hex(origin));
    }

    /**
     * Records an accepted registration. Only a master ends {@link State#OUTDATED}, because an empty slave does not prove that
     * the group's store is new.
     *
     * @param hasReturned whether no replica of the group was registered before it
     */
    public RosterState registered(Applicant applicant, boolean hasReturned, long now) {
        BrokerIdentity broker = applicant.broker();
        long id = broker.brokerId();
        String store = applicant.claim().id();
        RosterEntry known = groups.get(applicant.name());
        RosterEntry entry = known != null && known.cluster().equals(broker.cluster())
                ? known
                : new RosterEntry(applicant.name(), broker.cluster(), State.MEMBER, 0, new TreeMap<>());
        if (id == 0) {
            // The operator can repeat a missed change now.
            entry = (store == null ? entry.withMaster(null) : new Succession(entry, applicant, store).entry(now))
                    .withMissedChange(false);
        }
        if (entry.state() == State.OUTDATED ? id == 0 : entry.state() == State.RETIRED && hasReturned) {
            // The operator has given up the stores of a retired group, so new ones are no loss.
            MasterStore last = entry.master();
            entry = entry.in(State.MEMBER)
                    .with(entry.replicas(), new TreeMap<>(), null)
                    .withMaster(id == 0 || last == null ? last : last.givenUp());
        }
        if (id >= 0
                && (entry.replicas().size() < MAX_REPLICAS || entry.replicas().containsKey(id))) {
            SortedMap<Long, String> replicas = new TreeMap<>(entry.replicas());
            SortedMap<Long, String> stores = new TreeMap<>(entry.stores());
            replicas.values().remove(broker.address());
            replicas.put(id, broker.address());
            // An outdated group keeps the stores that it must not bring back.
            if (entry.state() != State.OUTDATED) {
                // A slave with another group's disk must not make that disk look like a copy when it returns to its own
                // group.
                boolean isForeign = id != 0
                        && all().anyMatch(group ->
                                !group.equals(known) && (lists(group, applicant.claim()) || group.hasLost(store)));
                stores.keySet().retainAll(replicas.keySet());
                stores.values().remove(store);
                stores.compute(id, (same, before) -> isForeign ? null : store);
            }
            entry = entry.with(replicas, stores, entry.lostStore());
        }
        RosterState next = progressed(broker, applicant.claim(), now);
        return entry.equals(next.groups.get(entry.name())) ? next : next.put(entry, now);
    }

    /** The progress of the run that an applicant's store lacks, as after a restore; 0 for none. The store continues after it. */
    public long undoneProgress(Applicant applicant) {
        return all().filter(group -> applicant.isMaster() && lists(group, applicant.claim()))
                .filter(group -> group.name().equals(applicant.name())
                        || applicant.claim().runs().isChosen())
                .filter(group -> !has(group, applicant.claim()))
                .mapToLong(RosterEntry::progress)
                .max()
                .orElse(0);
    }

    /** Records how far the run of a registered master has come. That is no new version, so it cannot undo an operator's change. */
    public RosterState progressed(BrokerIdentity broker, StoreClaim claim, long now) {
        RosterEntry group = groups.get(broker.brokerName());
        MasterStore master = group == null || broker.brokerId() != 0 ? null : group.master();
        var run = claim.runs().latest();
        return group != null
                        && master != null
                        && run != null
                        && master.id().equals(claim.id())
                        && master.address().equals(broker.address())
                        && run.progress() > group.progress()
                ? with(group.withMaster(master.withRun(run, now)))
                : this;
    }

    /**
     * Applies an operator's change.
     *
     * @param isAdmitted selects the former stores that were brought up to date, if this change admits an outdated group
     */
    public RosterState change(ChangeBrokerRoster change, Predicate<String> isAdmitted, long now) {
        RosterEntry before = groups.get(change.brokerName());
        if (before == null) {
            return this;
        }
        SortedMap<Long, String> replicas = new TreeMap<>(before.replicas());
        SortedMap<Long, String> stores = new TreeMap<>(before.stores());
        Stream.of(replicas, stores).forEach(byId -> byId.keySet().removeIf(id -> id.equals(change.removedReplica())));
        RosterEntry next = before.with(replicas, stores, before.lostStore());
        State state = change.state();
        MasterStore master = before.master();
        LostStore lost = before.lostStore();
        if (master != null && before.state() == State.OUTDATED && state == State.MEMBER) {
            // If the operator admits a former store, the one that stood in for it is no loss.
            List<String> remaining =
                    master.superseded().stream().filter(isAdmitted.negate()).toList();
            master = master.superseded().isEmpty() ? master : master.givenUp().withSuperseded(remaining);
        } else if (master != null && lost != null) {
            master = master.withSuperseded(formerStores(before, List.of(lost.id()), master.id()));
        }
        next = state == null ? next : next.in(state).withMaster(master);
        if (change.missedChange()) {
            next = next.state() == State.MEMBER ? next.withMissedChange(true) : next.in(State.OUTDATED);
        }
        return put(next, now);
    }

    private RosterState set(String name, State state, long now) {
        return change(new ChangeBrokerRoster(name, state, null), store -> true, now);
    }

    /** Adopts the entries of a peer that are later than this name server's. */
    public RosterState merge(Collection<RosterEntry> others, long now) {
        RosterState next = this;
        for (RosterEntry other : others) {
            RosterEntry own = next.groups.get(other.name());
            boolean isNew = own == null
                    ? next.groups.size() < MAX_GROUPS || other.state() == State.MEMBER
                    : !own.equals(other) && !RosterEntry.later(own, other).equals(own);
            if (isNew && Math.max(other.replicas().size(), other.stores().size()) <= MAX_REPLICAS) {
                next = next.with(
                        own != null && hasStartedAnew(own, other)
                                ? own.after(other, Math.max(own.stamp(), now))
                                : own == null ? other : RosterEntry.later(own, other));
                if (own != null && own.state() == State.RETIRED) {
                    // The peer's entry may count as later only for an undrain that this name server has missed.
                    next = next.learn(new RemovedGroups(List.of(new Removal(own.name(), own.stamp()))), group -> true);
                }
            }
        }
        return next;
    }

    /** Whether a group came here with a new store after a peer had found it outdated, which the peer would have admitted too. */
    private static boolean hasStartedAnew(RosterEntry own, RosterEntry other) {
        String store = own.stores().get(0L);
        return other.state() == State.OUTDATED
                && own.state() != State.OUTDATED
                && own.stamp() > other.stamp()
                && store != null
                && !other.stores().isEmpty()
                && !other.stores().containsValue(store);
    }

    /** Adopts the removals that a broker carries, unless the group has run or changed since. They keep their stamps. */
    public RosterState learn(RemovedGroups told, Predicate<RosterEntry> mayRetire) {
        RosterState next = this;
        for (Removal removal : told.removals()) {
            RosterEntry own = groups.get(removal.name());
            if (own != null && own.state() == State.MEMBER && !isAfter(own, removal) && mayRetire.test(own)) {
                next = next.set(own.name(), State.RETIRED, removal.stamp());
            }
        }
        return next;
    }

    /** Adopts the groups that a running broker remembers, and of which this name server knows nothing. */
    public RosterState recall(Collection<RosterEntry> remembered, long now) {
        return merge(
                remembered.stream()
                        .filter(group -> !groups.containsKey(group.name()))
                        .toList(),
                now);
    }

    /** The response to a broker of a cluster: the removals to carry, and those of its own to forget. */
    public RemovedGroups removals(String cluster, RemovedGroups told, Predicate<String> isRunning) {
        Stream<Removal> ended = told.removals().stream()
                .filter(removal -> isRunning.test(removal.name())
                        || find(removal.name())
                                .filter(own -> own.state() == State.MEMBER && isAfter(own, removal))
                                .isPresent())
                .map(removal -> new Removal(removal.name(), 0));
        Stream<Removal> latest = all().filter(group -> group.state() != State.MEMBER
                        && group.cluster().equals(cluster)
                        && !group.replicas().isEmpty()
                        && !isRunning.test(group.name()))
                .sorted(Comparator.comparingLong(RosterEntry::stamp).reversed())
                .limit(RemovedGroups.MAX_REMOVALS)
                .map(group -> new Removal(group.name(), group.stamp()));
        return new RemovedGroups(Stream.concat(ended, latest).toList());
    }

    private static boolean isAfter(RosterEntry group, Removal removal) {
        MasterStore master = group.master();
        return Math.max(group.stamp(), master == null ? 0 : master.runMillis()) >= removal.stamp();
    }

    /** With the next version of a group. */
    private RosterState put(RosterEntry entry, long now) {
        return with(entry.after(groups.get(entry.name()), now));
    }

    /** A full roster forgets its oldest retired group, or else records no further one. */
    private RosterState with(RosterEntry entry) {
        SortedMap<String, RosterEntry> next = new TreeMap<>(groups);
        if (next.put(entry.name(), entry) == null && next.size() > MAX_GROUPS) {
            next.remove(all().filter(group -> group.state() != State.MEMBER)
                    .min(Comparator.comparingLong(RosterEntry::stamp))
                    .orElse(entry)
                    .name());
        }
        return new RosterState(Collections.unmodifiableSortedMap(next));
    }

    private static boolean lists(RosterEntry group, StoreClaim claim) {
        return group.stores().containsValue(claim.id());
    }

    private static String masterAddress(RosterEntry group) {
        return group.replicas().getOrDefault(0L, "");
    }

    private static List<String> formerStores(RosterEntry group, Collection<String> added, String present) {
        MasterStore master = group.master();
        return Stream.concat(added.stream(), master == null ? Stream.empty() : master.superseded().stream())
                .filter(store -> !store.equals(present))
                .distinct()
                .limit(MAX_REPLICAS)
                .toList();
    }

    private static String hex(long value) {
        return HexFormat.of().toHexDigits(value);
    }

    /** Whether a registering master continues the log of its group, or brings another one. */
    private record Succession(RosterEntry group, Applicant applicant, String store) {
        RosterEntry entry(long now) {
            MasterStore last = last();
            LostStore lost = hasReturned() ? null : group.lostStore();
            String change = last == null ? "" : last.change();
            long changedMillis = last == null ? 0 : last.changedMillis();
            Collection<String> former = List.of();
            if (last != null && replaces(last)) {
                boolean isGivenUp = last.isGivenUp() || group.state() != State.MEMBER;
                boolean isOlderLog = origin() != 0 && origin() < last.origin();
                // A restored store shares its start with the lost one, and records its own break.
                change = applicant.claim().isInherited() && !hasReturned() && !isOlderLog ? "" : changeAfter(last);
                changedMillis = now;
                if (group.lostStore() == null && !isGivenUp) {
                    lost = lossOf(last, isOlderLog);
                }
                // The directory below a mount point serves again whenever the mount fails, with the users that it had
                // then.
                boolean stoodIn = applicant.claim().isSecured()
                        && group.hasLost(store)
                        && last.address().equals(applicant.address());
                if (!applicant.isElected() && origin() == 0 && (isGivenUp || stoodIn)) {
                    former = List.of(last.id());
                }
            }
            StoreRuns.Run run = applicant.claim().runs().latest();
            former = group.state() == State.OUTDATED ? group.stores().values() : former;
            return group.with(group.replicas(), group.stores(), lost)
                    .withMaster(new MasterStore(
                            store,
                            applicant.address(),
                            origin(),
                            false,
                            change,
                            changedMillis,
                            formerStores(group, former, store),
                            run,
                            run == null ? 0 : last != null && run.equals(last.run()) ? last.runMillis() : now));
        }

        /** An older or a restored log is the operator's remedy for a loss. */
        private @Nullable LostStore lossOf(MasterStore last, boolean isOlderLog) {
            if (last.origin() == 0 || origin() == 0) {
                return new LostStore(last.id(), last.address());
            }
            return isOlderLog || applicant.claim().isInherited()
                    ? null
                    : new LostStore(hex(last.origin()), last.address());
        }

        /** Pharos 1.1 recorded only the stores of the present replicas. */
        private @Nullable MasterStore last() {
            String recorded = group.stores().get(0L);
            return group.master() != null || recorded == null
                    ? group.master()
                    : new MasterStore(recorded, masterAddress(group), 0, false, "", 0, List.of(), null, 0);
        }

        private boolean replaces(MasterStore last) {
            if (last.id().equals(store)) {
                return false;
            } else if (last.origin() != 0 && origin() != 0) {
                return last.origin() != origin();
            } else if (group.lostStore() != null) {
                // A slave with a fixed role may still have the lost log.
                return hasReturned() || !applicant.isElected();
            }
            // A promoted slave has copied the last master, which may have taken its id since.
            Collection<String> slaves = group.stores().tailMap(1L).values();
            return !(applicant.isElected() || slaves.contains(store) || slaves.contains(last.id()));
        }

        private boolean hasReturned() {
            return group.hasLost(store) || group.hasLost(hex(origin()));
        }

        /** Name servers that have seen the same changes derive the same id, so that the broker records one break. */
        private String changeAfter(MasterStore last) {
            byte[] chain = (last.change() + last.id() + store).getBytes(StandardCharsets.UTF_8);
            return hex(UUID.nameUUIDFromBytes(chain).getLeastSignificantBits());
        }

        private long origin() {
            return applicant.claim().origin();
        }
    }
}
