package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.state.access.UserFields;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the changes that commands make on this master. Whoever changes the tables for the catalog holds this object's monitor.
 */
final class ChangeRecorder {
    private final Catalog catalog;
    private final Tables tables;
    private final Consumer<Entry> log;

    /** {@code log} returns once the entry is durable and merged. */
    ChangeRecorder(Catalog catalog, Tables tables, Consumer<Entry> log) {
        this.catalog = catalog;
        this.tables = tables;
        this.log = log;
    }

    Catalog catalog() {
        return catalog;
    }

    Tables tables() {
        return tables;
    }

    static Set<String> differences(Map<String, String> one, Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(name -> !Objects.equals(one.get(name), other.get(name)))
                .collect(Collectors.toSet());
    }

    void store(Entry entry) {
        if (!catalog.get(entry.key()).covers(entry)) {
            log.accept(entry);
        }
    }

    /** Remembers that this group has dealt with a name server's note of a time, so that it does so only once. */
    void mark(String note, long millis) {
        store(Entry.empty(new Key(CatalogKind.CLUSTER, note))
                .with(Map.of("settled", new Entry.Version(ChangeTag.stampAt(millis, 0), ""))));
    }

    boolean isMarked(String note, long millis) {
        return ChangeTag.millisOf(
                        catalog.get(new Key(CatalogKind.CLUSTER, note)).latest())
                >= millis;
    }

    /** Records a purge of the messages up to a time, for the groups that are away. */
    synchronized void purged(Key key, ChangeTag tag, long millis) {
        long last = Math.max(catalog.get(key).purgedMillis(), Math.min(millis, ChangeTag.millisOf(tag.stamp())));
        store(Entry.empty(key)
                .with(Map.of(
                        Entry.PURGED,
                        Entry.Version.ofGroups(tag.stamp(), tag.groups()),
                        Entry.PURGED_MILLIS,
                        new Entry.Version(tag.stamp(), Long.toString(last)))));
    }

    /** Runs and records a deletion, unless this group has already repeated it, or has a later incarnation. */
    synchronized void delete(Key key, ChangeTag tag, Runnable deletion) {
        if (catalog.get(key).start() < tag.stamp()) {
            deletion.run();
            store(Entry.empty(key).with(Map.of(Entry.DELETED, Entry.Version.ofGroups(tag.stamp(), tag.groups()))));
        }
    }

    /**
     * Runs and records a change, unless later commands have overtaken it.
     *
     * @param change throws if the broker refuses it, and returns false if it has not set the fields
     */
    synchronized void change(Key key, ChangeTag tag, Set<String> names, BooleanSupplier change) {
        Entry known = catalog.get(key);
        Set<String> overtaken =
                names.stream().filter(name -> tag.precedes(known.stampOf(name))).collect(Collectors.toSet());
        boolean isNew = tables.read(key) == null;
        boolean isObsolete = tag.precedes(known.start()) || (!isNew && !names.isEmpty() && overtaken.equals(names));
        if (isObsolete || !change.getAsBoolean()) {
            return;
        }
        Map<String, String> after = requireNonNullElse(tables.read(key), Map.of());
        Map<String, Entry.Version> fields = placement(known, tag, isNew);
        for (String name : names) {
            Entry.Version old = known.fields().get(name);
            Entry.Version next;
            if (old == null || old.stamp() < tag.stamp()) {
                next = new Entry.Version(tag.stamp(), after.get(name));
            } else if (!overtaken.contains(name)
                    && !Objects.equals(old.value(), after.get(name))
                    && !RightChanges.isGrant(tag)) {
                // An earlier request of the same command has set it.
                next = new Entry.Version(old.stamp() + 1, after.get(name));
            } else {
                continue;
            }
            fields.put(name, next);
            if (key.kind() == CatalogKind.USER && UserFields.isRight(name) && !isNew) {
                fields.putAll(RightChanges.stepsFor(known, name, tag, next));
            } else if (key.kind() == CatalogKind.TOPIC && isUnconfirmed(name, tag)) {
                fields.put(
                        Entry.UNCONFIRMED + name,
                        Entry.Version.ofGroups(tag.stamp(), ChangeTag.absentIn(tag.groups())));
            }
        }
        if (!overtaken.isEmpty()) {
            tables.write(key, known.applyTo(after, overtaken));
        }
        store(known.with(fields));
    }

    /** A command that has asked nobody has checked only the groups that it reaches. */
    private static boolean isUnconfirmed(String field, ChangeTag tag) {
        return Losses.FIELDS.contains(field)
                && !ChangeTag.absentIn(tag.groups()).isEmpty()
                && !ChangeTag.marked(ChangeTag.CONFIRMED, tag.fields()).contains(field);
    }

    private static Map<String, Entry.Version> placement(Entry known, ChangeTag tag, boolean isNew) {
        Map<String, Entry.Version> fields = new TreeMap<>();
        if (tag.mode() == ChangeTag.Mode.EXCLUDE) {
            fields.put(Entry.EXCLUDED, Entry.Version.ofGroups(tag.stamp(), tag.groups()));
        } else if (tag.mode() != ChangeTag.Mode.UPDATE) {
            boolean creates = isNew && tag.mode() == ChangeTag.Mode.CREATE;
            fields.put(Entry.CREATED, new Entry.Version(creates ? tag.stamp() : known.stampOf(Entry.DELETED) + 1, ""));
            fields.put(Entry.GROUPS, Entry.Version.ofGroups(tag.stamp(), tag.groups()));
        }
        return fields;
    }
}
