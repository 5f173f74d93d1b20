package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Decides without a clock whether this broker group may have served a name after a deletion or a purge that it has missed. */
record RemovalCheck(String self, ServedNames served, ChangeNotes notes) {

    /** {@code field} is {@link Entry#DELETED} or {@link Entry#PURGED}. Only a master may call it. */
    boolean wasServedSince(Entry entry, String field) {
        Key key = entry.key();
        long stamp = entry.stampOf(field);
        if (served.wasServed(key, observers -> hasObserver(entry, field, observers))) {
            // The next master must wait too.
            notes.markReopened(key, stamp);
        }
        return notes.wasReopened(key, stamp);
    }

    /** An entry that Pharos 1.3 has stored does not say which groups ran, so each must be an observer. */
    private boolean hasObserver(Entry entry, String field, Set<String> observers) {
        List<String> running = ChangeTag.marked(ChangeTag.RUNNING, entry.groupsIn(field));
        List<String> others = entry.groupsIn(field).stream()
                .filter(group -> !group.equals(self))
                .toList();
        return (observers.contains(ServedNames.NAME_SERVERS) && notes.isNoted(entry.key(), entry.stampOf(field)))
                || (running.isEmpty()
                        ? !others.isEmpty() && observers.containsAll(others)
                        : !Collections.disjoint(observers, running));
    }

    /** Whether the command that has deleted a topic found this group running, and was killed or has failed before it came here. */
    boolean wasSkipped(Entry entry) {
        return entry.key().kind() == CatalogKind.TOPIC
                && !ChangeTag.absentIn(entry.groupsIn(Entry.DELETED)).contains(self)
                && !notes.isNoted(entry.key(), entry.stampOf(Entry.DELETED));
    }
}
