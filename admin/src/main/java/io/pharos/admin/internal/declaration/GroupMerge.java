package io.pharos.admin.internal.declaration;

import static io.pharos.admin.internal.declaration.GroupFields.BASE;
import static io.pharos.admin.internal.declaration.GroupFields.LANE_RULES;
import static io.pharos.admin.internal.declaration.GroupFields.ORDER;
import static io.pharos.admin.internal.declaration.GroupFields.RETRIES;

import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.GroupRecord;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides which values of a declaration an existing group gets, by comparing it with the group and the group's record. */
final class GroupMerge {
    private static final Map<String, String> ORDERS =
            Map.of(ORDER, "true", GroupFields.ofAttribute(PopMode.MAX_INFLIGHT), "1");

    private final Map<String, String> declared;
    private final String name;
    private final Map<String, String> actual;
    private final @Nullable GroupRecord last;
    private final Function<String, GroupUse> usage;

    /** {@code declared} has {@link GroupFields}. {@code usage} is asked only if the record does not decide. */
    GroupMerge(Map<String, String> declared, GroupConfig group, Function<String, GroupUse> usage) {
        this.declared = declared;
        this.usage = usage;
        name = group.name();
        actual = GroupFields.of(group);
        last = GroupRecord.of(group);
    }

    /** Brokers differ after an interrupted change, or if a consumer has created the group on one. This picks the one to follow. */
    static GroupConfig leading(Map<String, String> declared, Collection<GroupConfig> copies) {
        return Collections.max(
                copies,
                Comparator.<GroupConfig>comparingInt(group -> {
                            GroupRecord record = GroupRecord.of(group);
                            return record == null ? 0 : record.declared().equals(declared) ? 2 : 1;
                        })
                        .thenComparingInt(group -> GroupFields.of(group).size()));
    }

    /** The declared values that the group lacks, and is to get. */
    Map<String, String> due() {
        Map<String, String> due = new TreeMap<>(declared);
        due.entrySet().removeAll(actual.entrySet());
        due.entrySet().removeIf(field -> !isNew(field.getKey(), field.getValue()));
        String base = declared.get(BASE);
        if (base != null && !actual.containsKey(BASE) && due.keySet().stream().anyMatch(GroupFields::isOfLane)) {
            due.keySet().removeIf(GroupFields::isOfLane);
            if (mayBecomeLaneOf(base)) {
                declared.entrySet().stream()
                        .filter(field -> GroupFields.isOfLane(field.getKey()))
                        .forEach(field -> due.put(field.getKey(), field.getValue()));
            }
        }
        return due;
    }

    /** Whether a difference comes from the declaration, and not from an operator. */
    private boolean isNew(String field, String value) {
        if (last == null) {
            return isProbablyNew(field, value);
        }
        // Another application may declare the same group with fewer fields.
        return !value.equals(last.declared().get(field))
                && !(value.equals(last.earlier().get(field)) && isSet(field));
    }

    /** An application may have run with this declaration before there were records, or on brokers that keep none. */
    private boolean isProbablyNew(String field, String value) {
        if (GroupFields.isOfLane(field)) {
            return !actual.containsKey(BASE);
        }
        boolean isPause = field.equals(GroupFields.ofAttribute(GroupPause.ATTRIBUTE));
        return value.equals(ORDERS.get(field)) || (!isSet(field) && !isPause) || usage.apply(name) != GroupUse.USED;
    }

    private boolean isSet(String field) {
        return LANE_RULES.contains(field) ? actual.containsKey(BASE) : actual.containsKey(field);
    }

    /** A promoted lane that becomes a lane again loses the other messages to a base group that nobody runs any more. */
    private boolean mayBecomeLaneOf(String base) {
        if (last == null) {
            GroupUse own = usage.apply(name);
            return own == GroupUse.MISSING || (own == GroupUse.UNUSED && usage.apply(base) != GroupUse.MISSING);
        }
        boolean isPromoted =
                base.equals(last.declared().getOrDefault(BASE, last.earlier().get(BASE)));
        GroupUse ofBase = usage.apply(base);
        return ofBase == GroupUse.USED
                || (ofBase != GroupUse.MISSING && (!isPromoted || usage.apply(name) == GroupUse.UNUSED));
    }

    /** The declared values that the group does not have after the change. */
    Map<String, String> overridden() {
        Map<String, String> overridden = new TreeMap<>(declared);
        overridden.entrySet().removeAll(after().entrySet());
        return overridden;
    }

    private Map<String, String> after() {
        Map<String, String> due = due();
        Map<String, String> after = new TreeMap<>(actual);
        if (!Collections.disjoint(due.keySet(), LANE_RULES)) {
            after.keySet().removeAll(LANE_RULES);
        }
        after.putAll(due);
        return after;
    }

    /** The record that the group has after the change. */
    GroupRecord record() {
        return last == null ? new GroupRecord(declared, Map.of()) : last.followedBy(declared);
    }

    /**
     * The change for all brokers. One that has missed a declaration gets this group's present values, which include an operator's
     * later changes.
     *
     * @param copies the group on each broker, with the defaults where it is missing
     */
    GroupChange changeFor(Collection<GroupConfig> copies) {
        Map<String, String> set = due();
        Map<String, String> after = after();
        after.keySet()
                .removeIf(field ->
                        !declared.containsKey(field) && !(declared.containsKey(BASE) && GroupFields.isOfLane(field)));
        for (GroupConfig copy : copies) {
            after.forEach((field, value) -> {
                if (hasMissed(copy, field, value)) {
                    set.put(field, value);
                }
            });
        }
        Map<String, String> replaced = new TreeMap<>();
        if (!Collections.disjoint(set.keySet(), LANE_RULES)) {
            copies.forEach(copy -> replaced.putAll(GroupFields.of(copy)));
            replaced.keySet().removeIf(field -> !LANE_RULES.contains(field) || set.containsKey(field));
        }
        return toChange(set, GroupFields.attributesIn(replaced).keySet(), record());
    }

    private boolean hasMissed(GroupConfig copy, String field, String value) {
        String own = GroupFields.of(copy).get(field);
        GroupRecord record = GroupRecord.of(copy);
        if (value.equals(own)) {
            return false;
        }
        return record == null ? own == null : !Objects.equals(record.declared().get(field), declared.get(field));
    }

    static GroupChange toChange(Map<String, String> fields, Set<String> removed, GroupRecord record) {
        String retries = fields.get(RETRIES);
        return new GroupChange(
                retries == null ? null : Integer.valueOf(retries),
                fields.containsKey(ORDER) ? true : null,
                GroupFields.attributesIn(fields),
                removed,
                record);
    }
}
