package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.List;
import java.util.Map;

/** Pauses and resumes consumer groups. */
public record GroupPauses(AdminClient client) {
    /** The remedy for a group that is paused. */
    public static String remedy(String group) {
        return "run 'pharos group resume " + group + "'";
    }

    /** A pause also creates the group on the brokers that its consumers have not used yet. */
    public List<Outcome> set(Scope scope, String group, boolean paused) {
        ResourceNames.checkGroup(group);
        if (ResourceNames.isSystemGroup(group)) {
            throw AdminException.rejected("a system group cannot be paused");
        }
        Survey<Map<String, GroupConfig>> tables = Survey.of(client, scope, broker -> broker.groupsFor(group));
        tables.requireOneCluster();
        List<String> known = tables.value().values().stream()
                .flatMap(groups -> groups.keySet().stream())
                .toList();
        if (!known.contains(group)) {
            tables.requireComplete();
            throw AdminException.notFound("group", group, known, "see 'pharos group list'");
        }
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        tables,
                        (broker, groups) -> Step.of(
                                        () -> store(broker, groups.getOrDefault(group, GroupConfig.of(group)), paused)
                                                + (paused ? "" : stillPaused(groups, group)))
                                .verifiedBy(() ->
                                        GroupPause.isPaused(broker.groups().get(group)) == paused))
                .sharing(Sharing.ofGroupAttribute(group, GroupPause.ATTRIBUTE).in(ChangeTag.Mode.ENSURE)));
    }

    /** What stays paused after a group is resumed. */
    private static String stillPaused(Map<String, GroupConfig> groups, String resumed) {
        String base = groups.getOrDefault(resumed, GroupConfig.of(resumed))
                .attributes()
                .get(LaneSettings.OF);
        if (base != null && GroupPause.isPaused(groups.get(base))) {
            throw AdminException.rejected(
                    "the lane has no pause of its own now, but its base group has; " + remedy(base));
        }
        List<String> lanes = groups.values().stream()
                .filter(lane -> resumed.equals(lane.attributes().get(LaneSettings.OF)) && GroupPause.isPaused(lane))
                .map(GroupConfig::name)
                .sorted()
                .toList();
        return lanes.isEmpty() ? "" : "; lanes that are still paused: " + String.join(", ", lanes);
    }

    private static String store(BrokerClient broker, GroupConfig before, boolean paused) {
        if (!broker.runtime().isPharos()) {
            // Apache RocketMQ 4.9 would ignore the attribute, and 5.x refuses it without a remedy.
            if (paused) {
                throw AdminException.rejected("broker " + broker.name()
                        + " cannot pause a group, because it runs Apache RocketMQ; stop the consumers");
            }
            return "not paused";
        }
        // Also if it seems to change nothing, because an earlier change may still wait for the replicas.
        broker.call(new CreateGroup(before.withAttributes(
                BrokerClient.attributeEdits(before.attributes(), GroupPause.with(before.attributes(), paused)))));
        return paused ? "paused" : "resumed";
    }
}
