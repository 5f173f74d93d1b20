package io.pharos.broker.catalog.internal;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The users, topics and consumer groups that the name servers know to have changed while this group was down. A broker that
 * reaches no other master withholds them. A note never changes anything. One thread uses it.
 */
final class ChangeNotes {

    private final ClusterDirectory directory;
    private final Recorder recorder;
    private final BrokerTables tables;
    private final String namespace;

    private Map<String, Long> notes = Map.of();
    private List<Key> subjects = List.of();

    ChangeNotes(ClusterDirectory directory, Recorder recorder, BrokerTables tables) {
        this.directory = directory;
        this.recorder = recorder;
        this.tables = tables;
        namespace = NoteKeys.changed(directory.sources().self());
    }

    void load() {
        notes = directory.notes(namespace);
        subjects = notes.isEmpty()
                ? List.of()
                : tables.keys().filter(key -> notes.containsKey(noteOf(key))).toList();
    }

    private static String noteOf(Key key) {
        return NoteKeys.of(key.kind(), key.name());
    }

    private long millisOf(Key key) {
        return notes.getOrDefault(noteOf(key), 0L);
    }

    boolean isEmpty() {
        return notes.isEmpty();
    }

    void forget() {
        notes = Map.of();
        subjects = List.of();
    }

    /** The subjects that have changed in a way that this group has not applied. */
    Stream<Key> unapplied() {
        return subjects.stream()
                .filter(key -> ChangeTag.millisOf(recorder.catalog().get(key).latest()) < millisOf(key)
                        && !recorder.isMarked(markOf(key), millisOf(key)));
    }

    private String markOf(Key key) {
        return namespace + " " + noteOf(key);
    }

    /**
     * Ends the notes, once this group has all changes of all members.
     *
     * @param keepsNotes whether an earlier store of this group may return, and need them
     */
    void settle(boolean keepsNotes) {
        // The brokers have refused the commands of these notes, and a name server may deny their deletion.
        unapplied().forEach(key -> recorder.mark(markOf(key), millisOf(key)));
        if (!keepsNotes) {
            notes.keySet().forEach(note -> directory.deleteNote(namespace, note));
        }
        forget();
    }
}
