package io.pharos.broker.state.group;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.queue.PausedGroups;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lets operators pause consumer groups. The pause is an attribute, so it is stored and replicated with its group. */
public final class PauseFeature implements Feature {

    private final Groups groups;
    private final StateLog state;

    public PauseFeature(Groups groups, StateLog state) {
        this.groups = groups;
        this.state = state;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extend(PausedGroups.class, group -> GroupPause.appliesTo(group, groups::find));
        broker.extend(GroupCheck.class, this::check);
        broker.wayBack(WayBack.ends("Paused groups", "The pause ends. Stop the consumers that must get no messages.")
                .naming(() -> WayBack.names(groups.all(), GroupPause::isPaused))
                .takingOver(this::endPauses));
        broker.metrics(metrics -> metrics.gauges(
                "pharos_group_paused",
                "1 for each paused consumer group.",
                List.of("consumer_group"),
                all -> groups.all().values().stream()
                        .filter(group -> GroupPause.appliesTo(group.name(), groups::find))
                        .forEach(group -> all.call(1, group.name()))));
    }

    /** Without a record, which a master could not confirm before its slaves have connected. */
    private void endPauses() throws IOException {
        GroupTable table = groups.table();
        Map<String, GroupConfig> resumed = new TreeMap<>(table.groups());
        resumed.replaceAll((name, group) -> group.withAttributes(GroupPause.with(group.attributes(), false)));
        if (!resumed.equals(table.groups())) {
            groups.adopt(new GroupTable(table.dataVersion(), resumed, table.forbidden()));
        }
    }

    private void check(@Nullable GroupConfig before, GroupConfig after) {
        if (GroupPause.isPaused(before) || !GroupPause.isPaused(after)) {
            return;
        }

        try {
            state.requireLevel(GroupPause.FEATURE_LEVEL);
        } catch (StoreRefused refused) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "group [" + after.name() + "] not paused: " + refused.getMessage());
        }
    }
}
