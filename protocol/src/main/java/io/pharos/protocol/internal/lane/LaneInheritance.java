package io.pharos.protocol.internal.lane;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.pop.UnorderedRead;
import io.pharos.protocol.internal.priority.Priorities;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A canary runs its base group's code, so a lane delivers with the order, the key limit and the priorities of that group. */
public final class LaneInheritance {
    /** A group with keys needs its priority factor to read a priority topic. */
    private static final List<String> KEY_ATTRIBUTES =
            List.of(PopMode.MAX_INFLIGHT, PopMode.KEY_PROPERTY, Priorities.FACTOR_ATTRIBUTE);

    /** These apply unless the lane has its own. */
    private static final List<String> DEFAULTS = List.of(Priorities.FACTOR_ATTRIBUTE, UnorderedRead.CHECK_ATTRIBUTE);

    private LaneInheritance() {}

    /** The settings by which a group gets its messages; null if it does not exist. They must not be stored. */
    public static @Nullable GroupConfig settingsOf(String group, Function<String, @Nullable GroupConfig> groups) {
        GroupConfig own = groups.apply(group);
        return own == null ? null : apply(own, groups);
    }

    /** The settings to store for a lane that loses its base group, so that its delivery stays the same. */
    public static GroupConfig keptBy(GroupConfig lane, Function<String, @Nullable GroupConfig> groups) {
        GroupConfig inherited = apply(lane, groups);
        return GroupPause.appliesTo(lane.name(), groups)
                ? inherited.withAttributes(GroupPause.with(inherited.attributes(), true))
                : inherited;
    }

    /** As {@link #settingsOf}, given the group's own settings. */
    public static GroupConfig apply(GroupConfig own, Function<String, @Nullable GroupConfig> groups) {
        String baseName = own.attributes().get(LaneSettings.OF);
        GroupConfig base = baseName == null ? null : groups.apply(baseName);
        if (base == null || own.consumeMessageOrderly()) {
            return own;
        }
        Map<String, String> attributes = new TreeMap<>(own.attributes());
        if (base.consumeMessageOrderly()) {
            // A key limit would replace the order.
            attributes.remove(PopMode.MAX_INFLIGHT);
            attributes.remove(PopMode.KEY_PROPERTY);
            return own.withOrder(true).withAttributes(attributes);
        }
        if (PopMode.of(base).hasKeys() && !PopMode.of(own).hasKeys()) {
            KEY_ATTRIBUTES.forEach(name -> attributes.compute(name, base.attributes()::getOrDefault));
        }
        DEFAULTS.forEach(name -> attributes.computeIfAbsent(name, base.attributes()::get));
        return own.withAttributes(attributes);
    }
}
