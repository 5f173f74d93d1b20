package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.admin.catalog.ExchangeState.Coverage;
import io.pharos.broker.admin.catalog.ExchangeState.Peers;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker's rounds of pulling and applying what it lacks. It does the I/O for an {@link ExchangeState}. One thread runs the rounds,
 * and any thread reads their result.
 */
final class CatalogExchange {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogExchange.class);
    private static final Duration REGISTRATION = Duration.ofSeconds(2);

    /** Bounds the memory of a broker that is far behind. It fetches the rest in later rounds. */
    private static final int MAX_BACKLOG = 10_000;

    private final CatalogSources sources;
    private final Catalog catalog;
    private final ClusterDirectory directory;
    private final RosterView view;
    private final PeerMasters peers;
    private final PendingEntries backlog;
    private final BrokerTables tables;
    private final ChangeNotes notes;
    private final EarlierRecords records;
    private final ServedNames served;
    private final CopiedMessages copied;
    private final RemovalCheck removals;
    private final RemovedSources removed;
    private final ApacheRuns apache;

    /** The notes from before a rename are under the group's former name. */
    private List<String> namespaces = List.of();

    /** The end of the commit log when the previous round began. */
    private long previousLogEnd;

    /** What the previous round has withheld. */
    private Set<Key> closed = Set.of();

    private volatile ExchangeState state;
    private volatile CatalogStatus status = CatalogStatus.CURRENT;
    private volatile Pending pending = new Pending(List.of(), List.of(), false);
    private volatile long[] noteMillis = {};
    private volatile Set<Key> outdatedUsers = Set.of();
    private volatile Set<Key> withheldByNextMaster = Set.of();
    private volatile boolean isAlone;
    private volatile boolean lacksDefaultRetention;

    /** Whether the operator of this retired group has let it repeat its removals. */
    private volatile boolean repeatsRemovals;

    /**
     * What waits for the operator of a retired group.
     *
     * @param entries those that are not applied
     */
    record Pending(List<Entry> entries, List<Removal> removals, boolean isCurrent) {}

    /** Why a round runs. */
    enum Cause {
        /** The broker is about to open its port or to register, so the round only finds out what to withhold. */
        PREPARATION,
        /** A command or a new master waits for it. */
        DEMAND,
        TIMER
    }

    CatalogExchange(ClusterDirectory directory, PeerMasters peers, ChangeRecorder recorder, BrokerTables tables) {
        this.directory = directory;
        this.peers = peers;
        this.tables = tables;
        sources = directory.sources();
        catalog = recorder.catalog();
        view = new RosterView(directory);
        notes = new ChangeNotes(sources.self(), recorder);
        records = new EarlierRecords(directory, peers, recorder, tables);
        served = new ServedNames(sources.storeDirectory());
        copied = new CopiedMessages(sources, tables, served);
        removals = new RemovalCheck(sources.self(), served, notes);
        backlog = new PendingEntries(sources.self(), recorder, this::wasServedSince);
        removed = new RemovedSources(sources.self(), recorder, backlog);
        apache = new ApacheRuns(sources.storeDirectory());
        if (sources.storage().isFromApache()) {
            apache.takenOver(sources.context().clock().wallMillis());
        }
        state = ExchangeState.starting(sources.nowNanos());
    }

    /** An undrain has shown its operator the removals. */
    private boolean wasServedSince(Entry entry, String field) {
        return !(repeatsRemovals && view.isOutdated()) && removals.wasServedSince(entry, field);
    }

    ExchangeState state() {
        return state;
    }

    synchronized void advance(UnaryOperator<ExchangeState> transition) {
        state = transition.apply(state);
    }

    CatalogStatus status() {
        return status;
    }

    /** A replica holds the requests for a master during an election, and may then serve them itself, before its next round. */
    Set<Key> withheldByNextMaster() {
        return withheldByNextMaster;
    }

    ServedNames served() {
        return served;
    }

    boolean isForeign() {
        return view.isForeign();
    }

    /** Whether the name servers have last listed no other group, and nothing waits for one. */
    boolean isAlone() {
        return isAlone && status.withheld().isEmpty() && !served.isRecording();
    }

    /** Whether the last round has left a change of the broker's retention unapplied. */
    boolean lacksDefaultRetention() {
        return lacksDefaultRetention;
    }

    /** Those that no other group may get from this one, because it would admit them as before their revocation. */
    Set<Key> outdatedUsers() {
        return outdatedUsers;
    }

    Pending pending() {
        return pending;
    }

    /** The time for the stamp of the next change. It exceeds those of the changes that this group has, or knows that it lacks. */
    long nextMillis() {
        return ChangeTag.after(
                Math.max(sources.context().clock().wallMillis(), ChangeTag.millisOf(catalog.latest()) + 1),
                LongStream.of(noteMillis));
    }

    /** The operator has decided, so removals no longer wait for an undrain in this run. */
    void repeatRemovals() {
        repeatsRemovals = true;
    }

    void decide(ResolveConflict decision) {
        backlog.decide(decision);
    }

    /** See {@link ChangeNotes#repeated}. */
    void repeated(String user, List<String> keys) {
        notes.repeated(user, keys);
    }

    /** Stores the names that were served since the last round. Thread-safe. */
    void collectServed() {
        copied.collect();
        served.collect(key -> tables.read(key) != null, notes.subjects());
    }

    void run(Cause cause) {
        apache.update(
                sources.storage().state().isMasterApache(),
                sources.context().clock().wallMillis());
        backlog.ledByApacheUntil(apache.untilMillis());
        if (!sources.canExchange() || view.isForeign()) {
            return;
        }
        long beganNanos = sources.nowNanos();
        long logEnd = sources.storage().store().logEnd();
        collectServed();
        backlog.markDue();
        ClusterDirectory.Listing listing = directory.listing();
        Map<String, String> masters = listing.masters();
        boolean hasOtherMaster = masters.values().removeIf(sources.self()::equals);
        if (listing.hasAny()) {
            view.refresh(hasOtherMaster && sources.isMaster(), listing.peers());
        } else {
            view.lost();
        }
        if (view.isForeign()) {
            status = new CatalogStatus(status.withheld(), Set.of(), List.of(RosterView.FOREIGN_STORE), List.of());
            return;
        }
        isAlone = listing.hasAny() && masters.isEmpty() && catalog.latest() == 0;
        boolean applies = cause != Cause.PREPARATION && sources.isMaster();
        if (applies) {
            notes.markRepeated();
        }
        if (listing.hasAny()) {
            readNotes();
        }
        // A slave gets the changes from its master's log, but compares too, because that log may not reach it.
        Map<String, String> reached = pull(masters, cause);
        boolean followsOwnMaster = hasOtherMaster && !sources.isMaster() && cause == Cause.TIMER;
        boolean areAll = (!notes.isEmpty() || !records.isEmpty()) && areAllMembers(reached.values());
        ExchangeState.Comparison comparison = new ExchangeState.Comparison(
                outcome(masters.values(), reached), areAll, sources.isMaster(), followsOwnMaster);
        advance(before -> before.compared(comparison));
        backlog.prune();
        if (followsOwnMaster && catalog.latest() == 0) {
            // Its master keeps no catalog, so the entries would never arrive.
            backlog.clear();
        }
        checkServed(listing, reached, beganNanos);
        previousLogEnd = logEnd;
        if (applies) {
            catchUp(reached, areAll && state.coverage() == Coverage.ALL);
            if (listing.hasAny()) {
                notes.nextToDelete().forEach(note -> directory.deleteNote(notes.namespace(), note));
            }
        }
        publish(cause == Cause.PREPARATION || sources.isMaster(), masters, reached);
        withheldByNextMaster = hasOtherMaster || !sources.isElected() ? Set.of() : backlog.withheld(true);
        advance(before -> before.finished(listing.hasAny(), cause != Cause.TIMER, beganNanos));
    }

    private Peers outcome(Collection<String> listed, Map<String, String> reached) {
        if (!reached.isEmpty()) {
            return Peers.SENT_CATALOG;
        } else if (listed.stream().anyMatch(peers::isPaused)) {
            return Peers.REFUSED;
        }
        return listed.stream().anyMatch(peers.followers()::contains) ? Peers.UNRESPONSIVE : Peers.ABSENT;
    }

    /** In every round, because a broker does not know that it was frozen or cut off, and has counted as down. */
    private void readNotes() {
        if (namespaces.isEmpty()) {
            namespaces =
                    directory.ownNames(view.roster()).map(NoteKeys::changed).toList();
        }
        Map<String, Long> listed = new TreeMap<>();
        namespaces.forEach(namespace ->
                directory.notes(namespace).forEach((note, millis) -> listed.merge(note, millis, Math::max)));
        if (notes.update(listed)) {
            advance(ExchangeState::noted);
            matchNotes();
            // The rest of the round may wait for a master that does not respond.
            status = status.withholding(Stream.concat(doubted(), notes.missing().map(ChangeNotes.Missing::user)));
        }
        noteMillis = listed.values().stream().mapToLong(Long::longValue).toArray();
        records.load();
    }

    private void matchNotes() {
        notes.match(notes.isEmpty() ? Stream.empty() : tables.keys());
        outdatedUsers = notes.outdatedUsers();
    }

    /** The noted subjects whose change a member may have. The groups that respond may have been down too. */
    private Stream<Key> doubted() {
        return state.coverage() == Coverage.ALL ? Stream.empty() : notes.unapplied();
    }

    /** False without a roster. */
    private boolean areAllMembers(Collection<String> reached) {
        return !view.roster().isEmpty() && view.members().allMatch(name -> isCovered(name, reached));
    }

    private boolean isCovered(String group, Collection<String> reached) {
        return reached.contains(group) || (peers.isPaused(group) && !CatalogMembers.isStoredFollower(catalog, group));
    }

    /** Returns the masters that have responded. The changes of a store that the roster has not confirmed are not fetched. */
    private Map<String, String> pull(Map<String, String> masters, Cause cause) {
        Map<String, Page> pages = peers.poll(masters);
        Map<String, String> reached = new TreeMap<>(masters);
        reached.keySet().retainAll(pages.keySet());
        // Apache RocketMQ has got the commands themselves, and no record of them.
        boolean isNew =
                sources.nameServers().store().isNew() || sources.storage().isFromApache();
        if (!pages.isEmpty() && isNew && catalog.latest() == 0) {
            backlog.beginAfter(
                    pages.values().stream().mapToLong(Page::latest).max().orElse(0));
        }
        List<List<String>> ids = pages.values().stream()
                .map(Page::ids)
                .filter(each -> !each.isEmpty())
                .toList();
        if (CatalogMembers.idsOf(catalog).isEmpty()
                && ids.stream().anyMatch(each -> Collections.disjoint(each, ids.get(0)))) {
            // Adopting the catalogs of two clusters would merge them.
            return new TreeMap<>();
        }
        Map<String, String> confirmed = confirmed(reached);
        boolean hasNewContact = !served.contacts().containsAll(confirmed.values());
        confirmed
                .keySet()
                .removeIf(address -> requireNonNull(pages.get(address)).digest() == catalog.digest());
        boolean mayHaveReturned = !confirmed.isEmpty() || (hasNewContact && catalog.latest() > 0);
        removed.begin(mayHaveReturned && !view.isOutdated() ? directory.notes(NoteKeys.STAMPS) : Map.of());
        confirmed.forEach((address, group) -> {
            if (!pullFrom(address, group)) {
                reached.remove(address);
            }
        });
        if (cause != Cause.TIMER || hasNewContact || doubted().findAny().isPresent()) {
            backlog.markDue();
        }
        if (!notes.isEmpty() || hasNewContact) {
            // A group that has missed a deletion too may offer the user.
            status = status.withholding(backlog.withheld(false).stream());
        }
        return reached;
    }

    private Map<String, String> confirmed(Map<String, String> masters) {
        Map<String, String> confirmed = new TreeMap<>(masters);
        confirmed.entrySet().removeIf(master -> !view.isConfirmed(master.getValue(), master.getKey()));
        return confirmed;
    }

    /** Returns false if the master has stopped responding. */
    private boolean pullFrom(String address, String group) {
        String digests = Page.formatDigests(catalog.digests());
        int bucket = 0;
        do {
            Page page =
                    peers.fetch(Map.of(address, group), digests, bucket, null).get(address);
            if (page == null) {
                return false;
            }
            page.offers().forEach(offer -> removed.add(group, offer));
            bucket = page.nextBucket();
        } while (bucket > 0 && backlog.size() < MAX_BACKLOG);
        return true;
    }

    /** Brings the observers of the served names up to date. */
    private void checkServed(ClusterDirectory.Listing listing, Map<String, String> reached, long beganNanos) {
        collectServed();
        List<Entry> removing = backlog.entries().filter(backlog::removes).toList();
        Set<Key> removedNames = removing.stream().map(Entry::key).collect(Collectors.toSet());
        copied.awaitRemovalOf(removedNames);
        boolean hadContact = served.contacts().stream().anyMatch(name -> !name.equals(ServedNames.NAME_SERVERS));
        removing.stream()
                .filter(entry -> hadContact && backlog.deletes(entry) && removals.wasSkipped(entry))
                .map(Entry::key)
                // Timers also add messages to a topic that is closed.
                .filter(key -> !closed.contains(key) && tables.hasMessagesFrom(key.name(), previousLogEnd))
                .forEach(served::servedWithoutObserver);
        if (sources.nowNanos() - beganNanos > ExchangeState.MIN_FREEZE.toNanos() && reached.isEmpty()) {
            // The round has failed because this broker was frozen, and has served nobody.
            return;
        }
        Set<String> contacts =
                new HashSet<>(backlog.size() < MAX_BACKLOG ? confirmed(reached).values() : List.<String>of());
        boolean areAll = listing.hasAny()
                && Stream.concat(view.membersWith(peers.followers()), listing.masters().values().stream())
                        .allMatch(name -> isCovered(name, contacts));
        if (listing.hasAll()) {
            contacts.add(ServedNames.NAME_SERVERS);
        }
        served.compared(contacts, areAll, notes.subjects(), removedNames);
    }

    private void catchUp(Map<String, String> reached, boolean areAll) {
        boolean awaitsOperator =
                (backlog.size() > 0 || !notes.isEmpty() || !records.isEmpty() || removed.hasReturned(reached.values()))
                        && applyAll(new TreeMap<>(reached), areAll);
        pending = awaitsOperator
                ? new Pending(
                        backlog.entries().toList(),
                        Stream.concat(
                                        backlog.entries()
                                                .flatMap(backlog::removalsOf)
                                                .filter(removal -> tables.read(BrokerTables.keyOf(removal)) != null),
                                        records.removals().flatMap(removal -> tables.effectOf(removal).stream()))
                                .toList(),
                        notes.isEmpty() || (areAll && !reached.isEmpty()))
                : new Pending(List.of(), List.of(), notes.isEmpty() && records.isEmpty());
    }

    /** Returns whether the group waits for its undrain. A store that the name servers refuse as a copy is left as it is. */
    private boolean applyAll(Map<String, String> reached, boolean areAll) {
        if (sources.nameServers().registeredWith().isEmpty()
                && !sources.nameServers().store().isRefused()) {
            directory.calls().await(sources.nameServers().announced().toCompletableFuture(), REGISTRATION);
        }
        // The registration may have changed it.
        Map<String, RosterEntry> roster = new TreeMap<>(directory.roster());
        RosterEntry own = roster.remove(sources.self());
        boolean awaitsOperator = own != null && own.state() == RosterEntry.State.OUTDATED;
        if (!awaitsOperator && sources.nameServers().registeredWith().isEmpty()) {
            return false;
        }
        Optional.ofNullable(own)
                .map(RosterEntry::formerName)
                .ifPresent(former -> backlog.alsoNamed(former.substring(former.indexOf('/') + 1)));
        if (awaitsOperator && repeatsRemovals) {
            records.repeatRemovals();
        }
        // The operator may have admitted the group with its data before it started.
        backlog.apply(
                own == null || repeatsRemovals ? 0 : awaitsOperator ? PendingEntries.UNDECIDED : keptUntilMillis(own),
                () -> sources.isMaster() && !directory.calls().isStopped());
        matchNotes();
        roster.values().removeIf(group -> group.state() != RosterEntry.State.MEMBER);
        if (own != null
                && !awaitsOperator
                && roster.keySet().stream().allMatch(name -> isCovered(name, reached.values()))) {
            removed.decline(confirmed(reached).values());
        }
        reached.values().retainAll(roster.keySet());
        if (own != null) {
            settleNotes(own, roster.keySet(), reached, areAll);
        }
        return awaitsOperator;
    }

    /** Ends the notes and records that no other member can explain. */
    private void settleNotes(RosterEntry own, Set<String> members, Map<String, String> reached, boolean areAll) {
        if (own.lostStore() != null) {
            // They are meant for the earlier store. A restored backup may lack their changes too, so it first needs the
            // others.
            if (members.isEmpty() || state.coverage() == Coverage.ALL) {
                notes.forget();
            }
            records.forget();
        } else if (members.isEmpty()) {
            // The operator has removed every group that knew the changes.
            notes.settle();
            records.forget();
        } else if (!reached.isEmpty()) {
            records.copy(reached, areAll);
            RosterEntry.MasterStore store = own.master();
            boolean hadOtherStore = store != null && !store.superseded().isEmpty();
            if (own.state() != RosterEntry.State.OUTDATED
                    && reached.values().containsAll(members)
                    && backlog.size() == 0) {
                Set<String> ended = notes.settle();
                // An earlier store of this group may return, and need the notes.
                if (!hadOtherStore) {
                    notes.deleteLater(ended);
                }
                records.finish(hadOtherStore);
            }
        }
    }

    /** An earlier release has left no note, so any of its admissions may have been one with the data. */
    private long keptUntilMillis(RosterEntry own) {
        return own.admissionStamp() == 0
                ? 0
                : directory.notes(NoteKeys.KEPT).getOrDefault(own.name(), own.admissionStamp());
    }

    private void publish(boolean mayApply, Map<String, String> masters, Map<String, String> reached) {
        matchNotes();
        List<String> others = new ArrayList<>();
        if (state.isUnanswered()) {
            others.add("no other master responds to it; check the network between the brokers");
        }
        masters.values().stream()
                .filter(peers::isForeign)
                .forEach(group -> others.add("broker group " + Quoted.bounded(group)
                        + " has the catalog of another cluster; give each cluster its own brokerClusterName"));
        String obstacle = masters.values().stream()
                .filter(group -> !isCovered(group, reached.values()))
                .map(group -> "this broker cannot fetch from " + Quoted.bounded(group) + ": " + peers.reasonFor(group))
                .findFirst()
                .orElse(null);
        CatalogStatus.Lacking lacking = new CatalogStatus.Lacking(
                notes.missing(mayApply ? catalog::get : backlog::merged).toList(),
                doubted().sorted().toList(),
                state.records() == ExchangeState.Records.BINDING
                        ? records.unsettled().sorted().toList()
                        : List.of(),
                obstacle);
        CatalogStatus next = CatalogStatus.of(backlog, mayApply, lacking, others);
        if (!next.problems().isEmpty() && status.problems().isEmpty()) {
            LOG.warn(
                    "broker group is behind the cluster changes=[{}] first=[{}]",
                    next.problems().size(),
                    Quoted.boundedReason(next.problems().get(0)));
        }
        status = next;
        lacksDefaultRetention = backlog.has(PendingEntries.DEFAULT_RETENTION)
                || doubted().anyMatch(PendingEntries.DEFAULT_RETENTION::equals);
        closed = next.withheld();
    }
}
