package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.catalog.kind.UserChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users, topics and consumer groups that the name servers know to have changed while this group was away. A broker withholds
 * them until it has compared its catalog with all members, and a user with a {@link Missing} change beyond that. A note never changes
 * anything. One thread uses it, except for {@link #repeated}.
 */
final class ChangeNotes {
    /** Each deletion waits for the name servers' disks, and the broker refuses the noted names until its round has ended. */
    private static final int MAX_DELETIONS_PER_ROUND = 50;

    private final ChangeRecorder recorder;
    private final String namespace;
    private final NavigableMap<String, Long> notes = new TreeMap<>();

    /** A name server may keep a note that has ended. */
    private final Map<String, Long> ended = new HashMap<>();

    private final Set<String> repeated = ConcurrentHashMap.newKeySet();
    private final Set<String> toDelete = new TreeSet<>();
    private volatile List<Key> subjects = List.of();

    /** A change that another group has recorded, and that this group has neither fetched nor got from a further command. */
    record Missing(Key user, UserChange change, String note) {}

    ChangeNotes(String self, ChangeRecorder recorder) {
        this.recorder = recorder;
        namespace = NoteKeys.changed(self);
    }

    String namespace() {
        return namespace;
    }

    /** Takes what the name servers list now, and returns whether a note is new. One that is still needed stays, because its server may be down. */
    boolean update(Map<String, Long> listed) {
        Set<String> needed = Stream.concat(
                        unapplied().map(ChangeNotes::noteOf), missing().map(Missing::note))
                .collect(Collectors.toSet());
        notes.keySet().removeIf(note -> !listed.containsKey(note) && !needed.contains(note));
        Map<String, Long> added = new HashMap<>(listed);
        added.entrySet()
                .removeIf(note ->
                        note.getValue() <= Math.max(millisOf(note.getKey()), ended.getOrDefault(note.getKey(), -1L)));
        notes.putAll(added);
        toDelete.removeAll(added.keySet());
        return !added.isEmpty();
    }

    /** Finds the subjects of the notes among those that exist. A note has only a hash of a user's name. */
    void match(Stream<Key> existing) {
        subjects = existing.filter(key -> notes.containsKey(noteOf(key))
                        || changesOf(key).findAny().isPresent())
                .toList();
    }

    private static String noteOf(Key key) {
        return NoteKeys.of(key.kind(), key.name());
    }

    /** -1 without such a note. */
    private long millisOf(String note) {
        return notes.getOrDefault(note, -1L);
    }

    boolean isEmpty() {
        return notes.isEmpty();
    }

    /** The existing subjects that have a note. Thread-safe. */
    Set<Key> subjects() {
        return Set.copyOf(subjects);
    }

    /** Whether a subject's note is that of the change with this stamp. */
    boolean isNoted(Key key, long stamp) {
        return millisOf(noteOf(key)) == ChangeTag.millisOf(stamp);
    }

    /** Whether this group has served a subject without the change of this stamp, or has given up waiting for it. */
    boolean wasReopened(Key key, long stamp) {
        return recorder.isMarked(namespace + " " + noteOf(key), ChangeTag.millisOf(stamp));
    }

    /** Stores that for all replicas. */
    void markReopened(Key key, long stamp) {
        recorder.mark(namespace + " " + noteOf(key), ChangeTag.millisOf(stamp));
    }

    /** The subjects that may have changed in a way that this group has not applied. */
    Stream<Key> unapplied() {
        return subjects.stream()
                .filter(key -> isOpen(noteOf(key), recorder.catalog().get(key).latest()));
    }

    Stream<Missing> missing() {
        return missing(recorder.catalog()::get);
    }

    Stream<Missing> missing(Function<Key, Entry> known) {
        return subjects.stream()
                .flatMap(this::changesOf)
                .filter(change -> isOpen(change.note, stampOf(change, known.apply(change.user))));
    }

    /** The users with a missing change that is newer than all that this group knows of them. No group can wait for such an entry in turn. */
    Set<Key> outdatedUsers() {
        return missing()
                .filter(change ->
                        ChangeTag.millisOf(recorder.catalog().get(change.user).latest()) < millisOf(change.note))
                .map(Missing::user)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Stream<Missing> changesOf(Key key) {
        return key.kind() != CatalogKind.USER
                ? Stream.empty()
                : Stream.of(UserChange.values())
                        .flatMap(change -> startingWith(NoteKeys.recorded(key.name(), change))
                                .map(note -> new Missing(key, change, note)));
    }

    private Stream<String> startingWith(String prefix) {
        return notes.subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream();
    }

    /** That of the last change of the same field here. A grant must not pass for the revocation of another right. */
    private static long stampOf(Missing missing, Entry entry) {
        return entry.fields().keySet().stream()
                .filter(field -> NoteKeys.recorded(missing.user.name(), missing.change, field)
                        .equals(missing.note))
                .mapToLong(entry::stampOf)
                .reduce(entry.start(), Math::max);
    }

    private boolean isOpen(String note, long appliedStamp) {
        return ChangeTag.millisOf(appliedStamp) < millisOf(note)
                && !recorder.isMarked(namespace + " " + note, millisOf(note));
    }

    private void mark(String note) {
        recorder.mark(namespace + " " + note, millisOf(note));
    }

    /** An operator has changed a withheld user, perhaps without the catalog, or by a clock that is behind the note's. Thread-safe. */
    void repeated(String user, List<String> keys) {
        // A deletion replaces every other change, which must not apply to the next user of that name.
        repeated.addAll(
                keys.contains(NoteKeys.recorded(user, UserChange.DELETION))
                        ? Stream.of(UserChange.values())
                                .map(change -> NoteKeys.recorded(user, change))
                                .toList()
                        : keys);
    }

    /** Stores what was {@link #repeated}. Only a master may call it. */
    void markRepeated() {
        for (String prefix : List.copyOf(repeated)) {
            startingWith(prefix).forEach(this::mark);
            repeated.remove(prefix);
        }
    }

    /** Ends the notes for this run, except those of missing changes, and returns them. */
    Set<String> forget() {
        Map<String, Long> ending = new HashMap<>(notes);
        missing().map(Missing::note).forEach(ending::remove);
        ended.putAll(ending);
        notes.keySet().removeAll(ending.keySet());
        return ending.keySet();
    }

    /** As {@link #forget}, but for good, once this group has all changes of all members. */
    Set<String> settle() {
        // The brokers have refused the commands of these notes, and a name server may deny their deletion.
        unapplied().map(ChangeNotes::noteOf).forEach(this::mark);
        return forget();
    }

    void deleteLater(Set<String> settled) {
        toDelete.addAll(settled);
    }

    /** The settled notes that this round deletes at the name servers, without those that were written again. */
    List<String> nextToDelete() {
        List<String> next = toDelete.stream().limit(MAX_DELETIONS_PER_ROUND).toList();
        next.forEach(toDelete::remove);
        return next;
    }
}
