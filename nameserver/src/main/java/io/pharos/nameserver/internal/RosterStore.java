package io.pharos.nameserver.internal;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.internal.roster.StoreClaim;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broker groups of this name server, from their first registration on. Thread-safe; only {@link #save} blocks. */
public final class RosterStore {
    public static final String FILE = "brokers.json";
    public static final int MAX_GROUPS = 1_000;
    static final int MAX_REPLICAS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(RosterStore.class);
    private static final int GENERATIONS = 3;

    private final @Nullable GenerationalFile file;
    private final Clock clock;
    private final SortedMap<String, RosterEntry> groups = new TreeMap<>();
    private final Object saving = new Object();
    private int corruptFiles;
    private long version;
    private long savedVersion;
    private boolean hasWarned;

    private RosterStore(@Nullable GenerationalFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    /** A roster that is never saved. */
    public static RosterStore inMemory(Clock clock) {
        return new RosterStore(null, clock);
    }

    /** Loads the newest valid generation. Without one, the roster starts empty, and fills from registrations and peers. */
    public static RosterStore open(Path directory, FileOps files, Clock clock) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(directory.resolve(FILE), GENERATIONS, files);
        GenerationalFile.Loaded loaded = file.load();
        loaded.problems().forEach(problem -> LOG.error("roster file corrupt problem=[{}]", problem));
        RosterStore store = new RosterStore(file, clock);
        store.corruptFiles = loaded.problems().size();
        try {
            loaded.content()
                    .ifPresent(content -> store.merge(
                            BrokerRoster.decode(ByteBuffer.wrap(content)).groups()));
        } catch (RequestFailed unreadable) {
            throw new IOException(
                    "cannot read " + file.path() + ": " + unreadable.remark()
                            + "; start the version that wrote it, or move it away, which forgets the broker groups that are down",
                    unreadable);
        }
        store.savedVersion = store.version;
        return store;
    }

    public int corruptFiles() {
        return corruptFiles;
    }

    public synchronized List<RosterEntry> groups() {
        return List.copyOf(groups.values());
    }

    public synchronized Optional<RosterEntry> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /**
     * A registering broker.
     *
     * @param isElected whether a controller or a migration has given it its role, after checking its log
     */
    public record Registrant(BrokerIdentity broker, StoreClaim claim, boolean isElected) {}

    /**
     * Records an accepted registration. Only a master ends {@link State#OUTDATED}, because an empty slave does not prove that
     * the group's store is new.
     *
     * @param hasReturned whether no replica of the group was registered before it
     */
    public synchronized void registered(Registrant registrant, boolean hasReturned) {
        BrokerIdentity broker = registrant.broker;
        long id = broker.brokerId();
        RosterEntry known = groups.get(broker.brokerName());
        RosterEntry entry = known != null && known.cluster().equals(broker.cluster())
                ? known
                : new RosterEntry(broker.brokerName(), broker.cluster(), State.MEMBER, 0, new TreeMap<>());
        String store = registrant.claim.id();
        if (id == 0) {
            entry = withMaster(entry, registrant);
        }
        if (entry.state() == State.OUTDATED ? id == 0 : entry.state() == State.RETIRED && hasReturned) {
            // The operator has given up the stores of a retired group, so new ones are no loss.
            RosterEntry.MasterStore last = entry.master();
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
                stores.keySet().retainAll(replicas.keySet());
                stores.values().remove(store);
                stores.compute(id, (same, before) -> id != 0 && belongsToAnother(broker, store) ? null : store);
            }
            entry = entry.with(replicas, stores, entry.lostStore());
        }
        if (id == 0) {
            // The operator can repeat the change now.
            entry = entry.withMissedChange(false);
        }
        if (!entry.equals(known)) {
            put(entry.after(known, clock.wallMillis()));
        }
    }

    /** A slave with another group's disk must not make that disk look like a clone when it returns to its own group. */
    private boolean belongsToAnother(BrokerIdentity broker, @Nullable String store) {
        return groups.values().stream()
                .filter(group -> !group.name().equals(broker.brokerName()))
                .anyMatch(group -> group.stores().containsValue(store) || group.hasLost(store));
    }

    private RosterEntry withMaster(RosterEntry group, Registrant master) {
        String store = master.claim.id();
        if (store == null) {
            return group.withMaster(null);
        }
        StoreSuccession succession = new StoreSuccession(group, master, store);
        return group.with(group.replicas(), group.stores(), succession.lostStore())
                .withMaster(succession.master(clock.wallMillis()));
    }

    /** Moves a group to another name. The old name stays as a retired entry, or a peer would bring it back. */
    synchronized void rename(String name, BrokerIdentity next) {
        find(name).ifPresent(before -> {
            put(before.renamed(next.cluster(), next.brokerName())
                    .after(groups.get(next.brokerName()), clock.wallMillis()));
            put(before.in(State.RETIRED)
                    .with(new TreeMap<>(), new TreeMap<>(), null)
                    .after(before, clock.wallMillis()));
        });
    }

    /** Applies an operator's change, and returns the entry before it; empty for an unknown group. */
    public Optional<RosterEntry> change(ChangeBrokerRoster change) {
        return change(change, store -> true);
    }

    /** The same, but an admission covers only the selected ones of the {@link SupersededStores}. */
    synchronized Optional<RosterEntry> change(ChangeBrokerRoster change, Predicate<String> isAdmitted) {
        Optional<RosterEntry> known = find(change.brokerName());
        known.ifPresent(before -> {
            SortedMap<Long, String> replicas = new TreeMap<>(before.replicas());
            SortedMap<Long, String> stores = new TreeMap<>(before.stores());
            replicas.keySet().removeIf(id -> id.equals(change.removedReplica()));
            stores.keySet().removeIf(id -> id.equals(change.removedReplica()));
            RosterEntry next = before.with(replicas, stores, before.lostStore());
            State state = change.state();
            next = state == null
                    ? next
                    : next.in(state).withMaster(SupersededStores.afterChange(before, state, isAdmitted));
            if (change.missedChange()) {
                next = next.state() == State.MEMBER ? next.withMissedChange(true) : next.in(State.OUTDATED);
            }
            put(next.after(before, clock.wallMillis()));
        });
        return known;
    }

    /** Records that the retired groups among these have missed a deletion. */
    public synchronized void missedDeletion(Predicate<RosterEntry> absent) {
        groups().stream()
                .filter(group -> group.state() == State.RETIRED && absent.test(group))
                .forEach(group -> put(group.in(State.OUTDATED).after(group, clock.wallMillis())));
    }

    /** Adopts the entries of a peer that are later than this name server's. */
    public synchronized void merge(Collection<RosterEntry> others) {
        for (RosterEntry other : others) {
            RosterEntry own = groups.get(other.name());
            boolean isNew = own == null
                    ? groups.size() < MAX_GROUPS || other.state() == State.MEMBER
                    : !RosterEntry.later(own, other).equals(own);
            if (isNew && Math.max(other.replicas().size(), other.stores().size()) <= MAX_REPLICAS) {
                put(
                        own != null && hasStartedAnew(own, other)
                                ? own.after(other, Math.max(own.stamp(), clock.wallMillis()))
                                : other);
            }
        }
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

    private void put(RosterEntry entry) {
        if (groups.size() >= MAX_GROUPS && !groups.containsKey(entry.name()) && !evictOldestRetired()) {
            if (!hasWarned) {
                LOG.warn(
                        "roster is full, remove the groups that are gone broker=[{}] limit=[{}]",
                        Quoted.bounded(entry.name()),
                        MAX_GROUPS);
            }
            hasWarned = true;
            return;
        }
        groups.put(entry.name(), entry);
        version++;
    }

    private boolean evictOldestRetired() {
        return groups.values().stream()
                .filter(group -> group.state() != State.MEMBER)
                .min(Comparator.comparingLong(RosterEntry::stamp))
                .map(oldest -> groups.remove(oldest.name()))
                .isPresent();
    }

    /** Writes the roster if it has changed. */
    public void save() throws IOException {
        synchronized (saving) {
            long current;
            List<RosterEntry> entries;
            synchronized (this) {
                current = version;
                entries = groups();
            }
            if (file != null && current != savedVersion) {
                file.write(new BrokerRoster(entries, List.of()).encode());
                savedVersion = current;
            }
        }
    }
}
