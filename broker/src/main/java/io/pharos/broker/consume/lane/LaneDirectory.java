package io.pharos.broker.consume.lane;

import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.route.DataVersion;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lanes among the groups. Thread-safe. */
final class LaneDirectory {
    private final Groups groups;
    private @Nullable DataVersion version;
    private SortedMap<String, LaneSettings> lanes = new TreeMap<>();

    LaneDirectory(Groups groups) {
        this.groups = groups;
    }

    Groups groups() {
        return groups;
    }

    /** Null unless the group is a lane. */
    @Nullable
    LaneSettings find(String group) {
        return LaneSettings.of(groups.find(group));
    }

    /** By name. The caller must not change the result. */
    synchronized SortedMap<String, LaneSettings> all() {
        GroupTable table = groups.table();
        if (!table.dataVersion().equals(version)) {
            version = table.dataVersion();
            lanes = new TreeMap<>();
            for (GroupConfig group : table.groups().values()) {
                LaneSettings settings = LaneSettings.of(group);
                if (settings != null) {
                    lanes.put(group.name(), settings);
                }
            }
        }
        return lanes;
    }

    /** The lanes of a base group; a copy. */
    SortedMap<String, LaneSettings> of(String base) {
        SortedMap<String, LaneSettings> found = new TreeMap<>(all());
        found.values().removeIf(lane -> !lane.base().equals(base));
        return found;
    }

    /** Percentages take consecutive hash buckets, in the order of the lanes' names. */
    int firstBucket(String lane, String base) {
        return Math.min(
                100,
                all().headMap(lane).values().stream()
                        .filter(other -> other.base().equals(base))
                        .mapToInt(LaneSettings::percent)
                        .sum());
    }
}
