package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The topics and consumer groups that this replica has served while it could have missed their deletion. Each has its observers: the
 * servers that knew of no deletion whenever it was served. A deletion that one of them has recorded is therefore later than that use.
 * Thread-safe; only {@link #isRecording} and {@link #served} do not block.
 */
final class ServedNames {
    static final String FILE = "served-names";

    /** The observer that stands for all name servers. The others are broker groups. */
    static final String NAME_SERVERS = "";

    /** Stands for every name beyond {@link #MAX_NAMES}. */
    private static final Key ANY = new Key(CatalogKind.CLUSTER, "*");

    static final int MAX_NAMES = 10_000;

    private final LocalFile<Stored> file;
    private final Set<Key> recent = ConcurrentHashMap.newKeySet();
    private final Map<Key, Set<String>> observers = new TreeMap<>();
    private Set<String> contacts = Set.of();
    private volatile boolean isRecording;

    record Stored(List<Name> names) {}

    /** {@code witnesses} is the stored key of its observers. */
    record Name(CatalogKind kind, String name, List<String> witnesses) {}

    ServedNames(Path directory) {
        file = new LocalFile<>(directory, FILE, Stored.class, new Stored(List.of()));
        file.stored()
                .names
                .forEach(name -> observers.put(new Key(name.kind, name.name), new HashSet<>(name.witnesses)));
    }

    /** Whether the last round has lacked a member or the name servers. */
    boolean isRecording() {
        return isRecording;
    }

    void served(Key key) {
        if (!recent.contains(key)) {
            recent.add(recent.size() < MAX_NAMES ? key : ANY);
        }
    }

    /** Stores what was served since the last call. The name servers are no observer for a name that they have a note of. */
    synchronized void collect(Predicate<Key> exists, Set<Key> noted) {
        for (Key key : List.copyOf(recent)) {
            recent.remove(key);
            if (key.equals(ANY) || exists.test(key)) {
                Key listed = observers.size() < MAX_NAMES || observers.containsKey(key) ? key : ANY;
                Set<String> present = contactsFor(listed, noted);
                observers.computeIfAbsent(listed, first -> present).retainAll(present);
            }
        }
        save();
    }

    private Set<String> contactsFor(Key key, Set<Key> noted) {
        Set<String> present = new HashSet<>(contacts);
        if (isIn(key, noted)) {
            present.remove(NAME_SERVERS);
        }
        return present;
    }

    private static boolean isIn(Key key, Set<Key> keys) {
        return key.equals(ANY) ? !keys.isEmpty() : keys.contains(key);
    }

    /** A name may have got messages after its deletion, whoever has recorded that. */
    synchronized void servedWithoutObserver(Key key) {
        observers.put(key, new HashSet<>());
    }

    /**
     * Takes the result of a round. A server that knows of no deletion now becomes an observer for all earlier use.
     *
     * @param reached the servers whose changes and notes this replica has fetched
     * @param areAll whether no other server can know of a deletion
     * @param removed the names with a deletion or a purge that is not applied yet
     */
    synchronized void compared(Set<String> reached, boolean areAll, Set<Key> noted, Set<Key> removed) {
        contacts = Set.copyOf(reached);
        isRecording = !areAll;
        observers.keySet().removeIf(key -> areAll && !isIn(key, noted) && !isIn(key, removed));
        observers.forEach((key, known) -> known.addAll(isIn(key, removed) ? Set.of() : contactsFor(key, noted)));
        save();
    }

    /** The servers that the last round has reached. */
    synchronized Set<String> contacts() {
        return contacts;
    }

    /** Whether a name was served without an observer of its deletion. */
    synchronized boolean wasServed(Key key, Predicate<Set<String>> hasObserver) {
        return Stream.of(key, ANY)
                .flatMap(each -> Stream.ofNullable(observers.get(each)))
                .anyMatch(hasObserver.negate());
    }

    private void save() {
        file.store(new Stored(observers.entrySet().stream()
                .map(name -> new Name(
                        name.getKey().kind(),
                        name.getKey().name(),
                        name.getValue().stream().sorted().toList()))
                .toList()));
    }
}
