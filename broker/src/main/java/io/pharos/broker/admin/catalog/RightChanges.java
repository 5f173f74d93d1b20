package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.state.access.UserFields;
import io.pharos.protocol.internal.catalog.ChangeTag;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records and repeats the changes of a user's rights as steps. The field of a right has the whole value of one group, which may differ
 * from that of the others on purpose. An entry that Pharos 1.3 has stored has only that value.
 */
final class RightChanges {
    /** Before the field of a right: the last change that has set or removed all of it. */
    private static final String REPLACED = "~replaced ";

    /** Before the field of a right, a tab and a value: the last grant of that value. */
    private static final String GRANTED = "~granted ";

    private RightChanges() {}

    static boolean isGrant(ChangeTag tag) {
        return !ChangeTag.marked(ChangeTag.ADDS, tag.fields()).isEmpty();
    }

    /** The steps to store with the new value of a right. */
    static Map<String, Entry.Version> stepsFor(Entry known, String right, ChangeTag tag, Entry.Version next) {
        String value = next.value();
        if (value == null || !isGrant(tag)) {
            return Map.of(REPLACED + right, next);
        }
        Map<String, Entry.Version> steps = new TreeMap<>();
        String actions = ChangeTag.marked(ChangeTag.ADDS, tag.fields()).get(0);
        steps.put(prefixOf(right) + UserFields.withActions(value, actions), new Entry.Version(next.stamp(), ""));
        Entry.Version base = replacementOf(known, right);
        if (base != null) {
            steps.put(REPLACED + right, base);
        }
        return steps;
    }

    private static String prefixOf(String right) {
        return GRANTED + right + "\t";
    }

    private static SortedMap<String, Entry.Version> grantsOf(Entry entry, String right) {
        return entry.fields().subMap(prefixOf(right), prefixOf(right) + Character.MAX_VALUE);
    }

    /** A value that no grant explains is one too, as that of a creation or of an earlier release. */
    private static Entry.@Nullable Version replacementOf(Entry entry, String right) {
        long stamp = entry.stampOf(right);
        boolean isGranted = grantsOf(entry, right).values().stream().anyMatch(grant -> grant.stamp() == stamp);
        return entry.fields().get(isGranted ? REPLACED + right : right);
    }

    private static long stampOf(Entry.@Nullable Version version) {
        return version == null ? 0 : version.stamp();
    }

    /**
     * Repeats the steps that a group lacks on its user.
     *
     * @param source the user as the offering group has it now, so that what it has revoked since does not return; null if unknown
     */
    static void repeat(Entry known, Entry merged, Map<String, String> user, @Nullable Map<String, String> source) {
        Map<String, String> missed = new TreeMap<>();
        Set<String> replaced = new HashSet<>();
        for (String right :
                merged.fields().keySet().stream().filter(UserFields::isRight).toList()) {
            Entry.Version base = replacementOf(merged, right);
            boolean lacksBase = stampOf(base) > stampOf(replacementOf(known, right));
            if (lacksBase) {
                replaced.add(right);
                missed.compute(right, (same, none) -> requireNonNull(base).value());
            }
            for (String grant :
                    grantsAfter(stampOf(base), lacksBase ? Entry.empty(known.key()) : known, merged, right)) {
                String before = missed.put(right, UserFields.granted(missed.get(right), grant));
                if (before != null && !UserFields.areAlike(before, grant)) {
                    replaced.add(right);
                }
            }
        }
        if (source != null) {
            Set<String> changed = new HashSet<>(missed.keySet());
            changed.addAll(replaced);
            UserFields.keepRevocations(source, missed, changed::contains);
        }
        user.keySet().removeAll(replaced);
        missed.forEach((right, value) -> user.merge(right, value, UserFields::granted));
    }

    private static List<String> grantsAfter(long stamp, Entry known, Entry merged, String right) {
        return grantsOf(merged, right).entrySet().stream()
                .filter(grant -> grant.getValue().stamp() > Math.max(stamp, known.stampOf(grant.getKey())))
                .sorted(Comparator.comparingLong(grant -> grant.getValue().stamp()))
                .map(grant -> grant.getKey().substring(prefixOf(right).length()))
                .toList();
    }
}
