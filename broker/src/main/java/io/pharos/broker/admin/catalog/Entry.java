package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.internal.catalog.ChangeTag;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The latest cluster-wide change of each field of one subject. Merging is commutative, associative and idempotent, so
 * catalogs converge in any order. A deletion or a creation ends all earlier fields. Immutable.
 */
record Entry(Key key, SortedMap<String, Version> fields) {
    /** The tombstone, which stays. Its value lists the broker groups of that time, as a {@link ChangeTag} does. */
    static final String DELETED = "~deleted";

    /**
     * The start of the current incarnation. For a subject that may have existed before its command, the stamp directly follows the last known
     * deletion, so that a deletion of which the command knew nothing still wins.
     */
    static final String CREATED = "~created";

    /** The broker groups that are to have the subject. */
    static final String GROUPS = "~groups";

    /** The broker groups that an operator has left out on purpose. */
    static final String EXCLUDED = "~excluded";

    /** The broker groups that were away during the last purge of a topic. */
    static final String PURGED = "~purged";

    /** The time of the last message that they are to remove. */
    static final String PURGED_MILLIS = "~purgedMillis";

    /** Before the name of a field: the broker groups whose messages its command has not counted, and whose loss nobody has agreed to. */
    static final String UNCONFIRMED = "~unconfirmed ";

    /** The value is null for a field that was removed. */
    record Version(long stamp, @Nullable String value) {
        private static final Comparator<Version> ORDER = Comparator.comparingLong(Version::stamp)
                .thenComparing(version -> version.value == null ? "" : "=" + version.value);

        static Version ofGroups(long stamp, Collection<String> groups) {
            return new Version(stamp, String.join("\n", new TreeSet<>(groups)));
        }
    }

    static Entry empty(Key key) {
        return new Entry(key, Collections.emptySortedMap());
    }

    Entry with(Map<String, Version> changes) {
        Entry merged = new Entry(key, new TreeMap<>(fields));
        changes.forEach((name, version) -> merged.fields.merge(name, version, BinaryOperator.maxBy(Version.ORDER)));
        long start = merged.start();
        merged.fields
                .entrySet()
                .removeIf(field ->
                        field.getValue().stamp < start && !field.getKey().equals(DELETED));
        return merged;
    }

    /** Whether another entry would add nothing to this one. */
    boolean covers(Entry other) {
        return with(other.fields).equals(this);
    }

    /** 0 if the entry lacks the field. */
    long stampOf(String field) {
        Version version = fields.get(field);
        return version == null ? 0 : version.stamp;
    }

    /** The stamp of the last deletion or creation. */
    long start() {
        return Math.max(stampOf(DELETED), stampOf(CREATED));
    }

    long latest() {
        return fields.values().stream().mapToLong(Version::stamp).max().orElse(0);
    }

    /** The highest stamp of the fields that another entry lacks; 0 for none. */
    long latestBeyond(Entry other) {
        return other.with(fields).fields.entrySet().stream()
                .filter(field -> !field.getValue().equals(other.fields.get(field.getKey())))
                .mapToLong(field -> field.getValue().stamp)
                .max()
                .orElse(0);
    }

    Entry without(Set<String> names) {
        Entry rest = new Entry(key, new TreeMap<>(fields));
        rest.fields.keySet().removeAll(names);
        return rest;
    }

    /** The broker groups for which the last change of a field is {@link #UNCONFIRMED}. */
    List<String> unconfirmedFor(String field) {
        return ChangeTag.precedes(stampOf(UNCONFIRMED + field), stampOf(field))
                ? List.of()
                : groupsIn(UNCONFIRMED + field);
    }

    /** Whether the last purge has had no time limit. The clock of a group that repeats it then does not matter. */
    boolean purgesAll() {
        return purgedMillis() >= ChangeTag.millisOf(stampOf(PURGED));
    }

    /** Whether a command has created this incarnation, so that the entry has all of its settings. */
    boolean isComplete() {
        return stampOf(CREATED) > stampOf(DELETED) + 1;
    }

    /** -1 if there was no purge. */
    long purgedMillis() {
        Version version = fields.get(PURGED_MILLIS);
        return version == null || version.value == null ? -1 : Long.parseLong(version.value);
    }

    List<String> groupsIn(String field) {
        Version version = fields.get(field);
        return version == null || version.value == null
                ? List.of()
                : version.value.lines().toList();
    }

    /** The subject's own fields that an earlier entry lacks in this version. */
    Set<String> changedSince(Entry earlier) {
        Set<String> changed = new TreeSet<>(fields.keySet());
        changed.removeIf(name -> name.startsWith("~") || Objects.equals(fields.get(name), earlier.fields.get(name)));
        return changed;
    }

    /** Returns the values with some of this entry's fields set or removed. */
    Map<String, String> applyTo(Map<String, String> values, Set<String> names) {
        Map<String, String> result = new TreeMap<>(values);
        names.forEach(name -> result.compute(name, (same, old) -> requireNonNull(fields.get(name)).value));
        return result;
    }

    byte[] encode() {
        Encoder out = new Encoder();
        key.write(out);
        out.number(fields.size());
        long previous = 0;
        for (Map.Entry<String, Version> field : fields.entrySet()) {
            Version version = field.getValue();
            out.text(field.getKey()).number(version.stamp - previous).bool(version.value != null);
            if (version.value != null) {
                out.text(version.value);
            }
            previous = version.stamp;
        }
        return out.toBytes();
    }

    static Entry decode(byte[] bytes) {
        Decoder in = new Decoder(ByteBuffer.wrap(bytes));
        Entry entry = new Entry(Key.read(in), new TreeMap<>());
        long stamp = 0;
        for (int left = in.count(); left > 0; left--) {
            String name = in.text();
            stamp += in.number();
            entry.fields.put(name, new Version(stamp, in.bool() ? in.text() : null));
        }
        return entry;
    }
}
