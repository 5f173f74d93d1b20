package io.pharos.broker.catalog.internal;

import static java.util.Objects.requireNonNull;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One broker's rounds of pulling and applying what it lacks. One thread runs them, and any thread reads their result. */
final class CatalogExchange {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogExchange.class);
    private static final Duration REGISTRATION = Duration.ofSeconds(2);

    /** Bounds the memory of a broker that is far behind. It fetches the rest in later rounds. */
    private static final int MAX_BACKLOG = 10_000;

    /** After this many rounds without a response from any registered master, the broker counts as cut off. */
    private static final int MAX_UNANSWERED_ROUNDS = 20;

    private final CatalogSources sources;
    private final Catalog catalog;
    private final ClusterDirectory directory;
    private final PeerMasters peers;
    private final Backlog backlog;
    private final BrokerTables tables;
    private final ChangeNotes notes;
    private final EarlierRecords records;

    /** The notes from before a rename are under the group's former name. */
    private List<String> namespaces = List.of();

    private boolean hasLoadedRecords;
    private boolean hasReachedPeer;

    /** Whether this broker has compared its catalog with all members since it has read its latest note. */
    private boolean hasReachedAll;

    /** Whether this slave leaves it to its master to withhold what its earlier records name. That ends with its promotion. */
    private boolean reliesOnMaster;

    private int unansweredRounds;
    private boolean hasCompared;
    private List<String> foreign = List.of();

    /** Whether nobody can tell this broker what its earlier records mean, so that it serves as the build that has left them. */
    private boolean ignoresRecords;

    private boolean awaitsOperator;
    private volatile boolean repeatsRemovals;
    private volatile Pending pending = new Pending(List.of(), List.of(), false);
    private volatile boolean isAlone;
    private volatile Set<Key> withheld = Set.of();
    private volatile Set<String> topicsToKeep = Set.of();
    private volatile List<String> problems = List.of();

    /**
     * What waits for the operator of a retired group.
     *
     * @param entries those that are not applied
     */
    record Pending(List<Entry> entries, List<Removal> removals, boolean isCurrent) {}

    /** Why a round runs. */
    enum Cause {
        /** The port is not open yet, so the round only finds out what to withhold. */
        STARTUP,
        /** A command or a new master waits for it. */
        DEMAND,
        TIMER
    }

    CatalogExchange(ClusterDirectory directory, PeerMasters peers, Recorder recorder, BrokerTables tables) {
        this.directory = directory;
        this.peers = peers;
        this.tables = tables;
        sources = directory.sources();
        catalog = recorder.catalog();
        backlog = new Backlog(sources.self(), recorder);
        notes = new ChangeNotes(sources.self(), recorder);
        records = new EarlierRecords(directory, peers, recorder, tables);
    }

    /** The subjects that have changed, and that this broker would serve wrongly. */
    Set<Key> withheld() {
        return withheld;
    }

    /** The topics that must not expire, because a change that is not applied yet may lengthen their retention. */
    Set<String> topicsToKeep() {
        return topicsToKeep;
    }

    /** Why the group stays behind, with a line for each cause. */
    List<String> problems() {
        return problems;
    }

    /** Whether the name servers have last listed no other group, and nothing waits for one. */
    boolean isAlone() {
        return isAlone && withheld.isEmpty();
    }

    Pending pending() {
        return pending;
    }

    /** The operator has decided, so removals no longer wait in this run. */
    void repeatRemovals() {
        repeatsRemovals = true;
    }

    /** See {@link ChangeNotes#repeated}. */
    void repeated(String user, List<String> keys) {
        notes.repeated(user, keys);
    }

    /** Returns whether a name server has responded. */
    boolean run(Cause cause) {
        if (!sources.canExchange()) {
            return false;
        }
        backlog.markDue();
        Optional<Map<String, String>> listed = directory.masters();
        Map<String, String> masters = listed.orElseGet(TreeMap::new);
        boolean hasOwnMaster = masters.values().removeIf(sources.self()::equals) && !sources.isMaster();
        isAlone = listed.isPresent() && masters.isEmpty() && catalog.latest() == 0;
        if (cause != Cause.STARTUP && sources.isMaster()) {
            notes.markRepeated();
        }
        if (listed.isPresent()) {
            readNotes();
        }
        // A slave gets the changes from its master's log, but compares too, because that log may not reach it.
        Map<String, Page> pages = pull(masters, cause);
        hasReachedPeer |= !pages.isEmpty()
                || masters.values().stream().anyMatch(peers::isPaused)
                || (hasOwnMaster && cause == Cause.TIMER);
        boolean followsOwnMaster = hasOwnMaster && cause == Cause.TIMER;
        boolean areAll =
                hasReachedPeer && (!notes.isEmpty() || !records.isEmpty()) && areAllMembers(masters, pages.keySet());
        hasReachedAll |= areAll;
        if (reliesOnMaster && sources.isMaster()) {
            ignoresRecords = false;
        }
        reliesOnMaster = followsOwnMaster || (reliesOnMaster && !sources.isMaster());
        ignoresRecords = followsOwnMaster || (pages.isEmpty() && (ignoresRecords || areAll));
        unansweredRounds = sources.isMaster()
                        && pages.isEmpty()
                        && masters.values().stream().anyMatch(peers::isFollower)
                ? unansweredRounds + 1
                : 0;
        foreign = masters.values().stream().filter(peers::isForeign).toList();
        backlog.prune();
        if (followsOwnMaster && catalog.latest() == 0) {
            // Its master keeps no catalog, so the entries would never arrive.
            backlog.clear();
        }

        if (cause != Cause.STARTUP && sources.isMaster()) {
            masters.keySet().retainAll(pages.keySet());
            catchUp(masters, areAll);
            if (listed.isPresent()) {
                notes.nextToDelete().forEach(note -> directory.deleteNote(notes.namespace(), note));
            }
            pending = awaitsOperator
                    ? new Pending(
                            backlog.entries().toList(),
                            Stream.concat(backlog.entries().flatMap(backlog::removalsOf), records.removals())
                                    .toList(),
                            notes.isEmpty() || (areAll && !pages.isEmpty()))
                    : new Pending(List.of(), List.of(), notes.isEmpty() && records.isEmpty());
        }
        publish(cause == Cause.STARTUP || sources.isMaster());
        tables.withhold(withheld, cause == Cause.STARTUP);
        return listed.isPresent();
    }

    /** In every round, because a broker does not know that it was frozen or cut off, and has counted as down. */
    private void readNotes() {
        if (namespaces.isEmpty()) {
            namespaces = directory.ownNames().map(NoteKeys::changed).toList();
        }
        Map<String, Long> listed = new TreeMap<>();
        namespaces.forEach(namespace ->
                directory.notes(namespace).forEach((note, millis) -> listed.merge(note, millis, Math::max)));
        if (notes.update(listed)) {
            hasReachedAll = false;
            matchNotes();
            // The rest of the round may wait for a master that does not respond.
            alsoWithhold(Stream.concat(doubted(), notes.missing().map(ChangeNotes.Missing::user)));
        }
        if (!hasLoadedRecords) {
            hasLoadedRecords = true;
            records.load();
        }
    }

    private void matchNotes() {
        notes.match(notes.isEmpty() ? Stream.empty() : tables.keys());
    }

    private void alsoWithhold(Stream<Key> keys) {
        withheld = Stream.concat(withheld.stream(), keys).collect(Collectors.toUnmodifiableSet());
    }

    /** The noted subjects whose change a member may have. The groups that respond may have been down too. */
    private Stream<Key> doubted() {
        return hasReachedAll ? Stream.empty() : notes.unapplied();
    }

    /** False if no name server responds. */
    private boolean areAllMembers(Map<String, String> masters, Set<String> responding) {
        List<String> reached = responding.stream()
                .map(address -> requireNonNull(masters.get(address)))
                .toList();
        Map<String, RosterEntry> roster = directory.roster();
        return !roster.isEmpty()
                && roster.values().stream()
                        .filter(group -> group.state() == RosterEntry.State.MEMBER)
                        .map(RosterEntry::name)
                        .allMatch(name -> name.equals(sources.self())
                                || reached.contains(name)
                                || (peers.isPaused(name) && !Members.isStoredFollower(catalog, name)));
    }

    private Map<String, Page> pull(Map<String, String> masters, Cause cause) {
        Map<String, Page> pages = peers.poll(masters);
        boolean isFirst = !hasCompared && !pages.isEmpty();
        if (isFirst && sources.nameServers().store().isNew() && catalog.latest() == 0) {
            backlog.beginAfter(
                    pages.values().stream().mapToLong(Page::latest).max().orElse(0));
        }
        hasCompared |= isFirst;
        List<List<String>> ids = pages.values().stream()
                .map(Page::ids)
                .filter(each -> !each.isEmpty())
                .toList();
        if (Members.idsOf(catalog).isEmpty() && ids.stream().anyMatch(each -> Collections.disjoint(each, ids.get(0)))) {
            // Adopting the catalogs of two clusters would merge them.
            return Map.of();
        }
        pages.entrySet()
                .removeIf(page -> page.getValue().digest() != catalog.digest()
                        && !pullFrom(page.getKey(), requireNonNull(masters.get(page.getKey()))));
        if (cause != Cause.TIMER || isFirst || doubted().findAny().isPresent()) {
            backlog.markDue();
        }
        if (!notes.isEmpty()) {
            // A group that has missed a deletion too may offer the user.
            alsoWithhold(backlog.withheld(false).stream());
        }
        return pages;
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
            page.offers().forEach(offer -> backlog.add(group, offer));
            bucket = page.nextBucket();
        } while (bucket > 0 && backlog.size() < MAX_BACKLOG);
        return true;
    }

    /** A store that the name servers refuse as a copy is left as it is. */
    private void catchUp(Map<String, String> reached, boolean areAll) {
        awaitsOperator = false;
        if (backlog.size() == 0 && notes.isEmpty() && records.isEmpty()) {
            return;
        }
        if (sources.nameServers().registeredWith().isEmpty()
                && !sources.nameServers().store().isRefused()) {
            directory.calls().await(sources.nameServers().announced().toCompletableFuture(), REGISTRATION);
        }
        Map<String, RosterEntry> roster = new TreeMap<>(directory.roster());
        RosterEntry own = roster.remove(sources.self());
        awaitsOperator = own != null && own.state() == RosterEntry.State.OUTDATED;
        if (!awaitsOperator && sources.nameServers().registeredWith().isEmpty()) {
            return;
        }
        Optional.ofNullable(own)
                .map(RosterEntry::formerName)
                .ifPresent(former -> backlog.alsoNamed(former.substring(former.indexOf('/') + 1)));
        if (awaitsOperator && repeatsRemovals) {
            records.repeatRemovals();
        }
        // The operator may have admitted the group with its data before it started.
        backlog.apply(
                own == null || repeatsRemovals ? 0 : awaitsOperator ? Backlog.UNDECIDED : keptUntilMillis(own),
                () -> sources.isMaster() && !directory.calls().isStopped());
        matchNotes();
        roster.values().removeIf(group -> group.state() != RosterEntry.State.MEMBER);
        reached.values().retainAll(roster.keySet());
        if (own != null && (roster.isEmpty() || own.lostStore() != null)) {
            // The operator has removed every group that knew the changes, or they are meant for the earlier store.
            // A restored backup may lack them too, so it first needs the other groups.
            if (roster.isEmpty() || hasReachedAll) {
                notes.forget();
            }
            records.forget();
        } else if (own != null && !reached.isEmpty()) {
            records.copy(reached, areAll);
            RosterEntry.MasterStore store = own.master();
            boolean hadOtherStore = store != null && !store.superseded().isEmpty();
            if (!awaitsOperator && reached.values().containsAll(roster.keySet()) && backlog.size() == 0) {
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

    private void publish(boolean mayApply) {
        Set<Key> keys = new HashSet<>(backlog.withheld(mayApply));
        List<Key> toKeep = backlog.retentions().collect(Collectors.toCollection(ArrayList::new));
        List<String> lines = new ArrayList<>(backlog.refusals());
        matchNotes();
        Set<Key> explained = new HashSet<>();
        notes.missing().filter(missing -> !keys.contains(missing.user())).forEach(missing -> {
            if (!explained.add(missing.user())) {
                return;
            }
            lines.add(missing.user()
                    + ": it has changed, and no running broker group has the change; start the group that has it, or repeat that "
                    + missing.change().command() + " command, or delete the user and create it again");
        });
        keys.addAll(explained);
        doubted().filter(key -> !explained.contains(key)).sorted().forEach(key -> {
            keys.add(key);
            toKeep.add(key);
            lines.add(
                    key
                            + ": it has changed, and no running broker group has the change; start the others, or remove those that are gone");
        });
        records.unsettled().filter(key -> !ignoresRecords).sorted().forEach(key -> {
            toKeep.add(key);
            if (key.kind() == CatalogKind.USER) {
                keys.add(key);
                lines.add(
                        key
                                + ": it has changed, and the other broker groups are down or disagree on it; start them, or repeat that change");
            }
        });
        if (unansweredRounds >= MAX_UNANSWERED_ROUNDS) {
            lines.add("no other master responds to it; check the network between the brokers");
        }
        foreign.forEach(group -> lines.add("broker group " + Quoted.bounded(group)
                + " has the catalog of another cluster; give each cluster its own brokerClusterName"));
        if (!lines.isEmpty() && problems.isEmpty()) {
            LOG.warn(
                    "broker group is behind the cluster changes=[{}] first=[{}]",
                    lines.size(),
                    Quoted.boundedReason(lines.get(0)));
        }
        withheld = Set.copyOf(keys);
        topicsToKeep = toKeep.stream()
                .filter(key -> key.kind() == CatalogKind.TOPIC)
                .map(Key::name)
                .collect(Collectors.toUnmodifiableSet());
        problems = List.copyOf(lines);
    }
}
