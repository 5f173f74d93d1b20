package io.pharos.admin.internal.group;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.ResumableChange;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetLanes.Row;
import io.pharos.protocol.internal.group.GetLanes.State;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.options.GroupDraft;
import io.pharos.protocol.internal.options.LanePromotion;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows, opens, closes and promotes lanes. */
public record LaneAdmin(AdminClient client) {
    /** A broker gives first the lane's consumers and then the base group's 30 s to finish what they hold. */
    private static final Duration HAND_BACK_TIMEOUT = Duration.ofMinutes(2);

    /** A base group and its lanes across brokers; empty if the group is neither. */
    public Partial<List<Row>> describe(Scope scope, String group) {
        ResourceNames.checkGroup(group);
        return Survey.of(client, scope, broker -> broker.lanes(group)).map(byBroker -> {
            Map<String, Row> merged = new LinkedHashMap<>();
            byBroker.values().forEach(rows -> rows.forEach(row -> merged.merge(row.group(), row, LaneAdmin::merge)));
            return List.copyOf(merged.values());
        });
    }

    private static Row merge(Row first, Row second) {
        return new Row(
                first.group(),
                String.join(" / ", union(List.of(first.rule().split(" / ", -1)), List.of(second.rule()))),
                Collections.min(List.of(first.state(), second.state())),
                union(first.openTopics(), second.openTopics()),
                first.lag() + second.lag(),
                first.rate() + second.rate(),
                first.delivered() + second.delivered(),
                first.failures() + second.failures(),
                first.deadLetters() + second.deadLetters(),
                union(first.problems(), second.problems()));
    }

    private static <T> List<T> union(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** Closing returns once the base group has what the lane has not finished. */
    public List<Outcome> setClosed(Scope scope, String lane, boolean closed) {
        ResourceNames.checkGroup(lane);
        Survey<GroupConfig> found = Survey.locate(client, scope, "group", lane, broker -> broker.groupsFor(lane));
        found.requireOneCluster();
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        found,
                        (broker, config) -> Step.of(() -> setClosed(broker, config, closed)))
                .sharing(Sharing.ofGroupAttribute(lane, LaneSettings.CLOSED)));
    }

    private static String setClosed(BrokerClient broker, GroupConfig config, boolean closed) {
        String lane = config.name();
        LaneSettings settings = LaneSettings.of(config);
        if (settings == null) {
            throw notALane(lane);
        }
        Map<String, String> edit =
                closed ? Map.of("+" + LaneSettings.CLOSED, "true") : Map.of("-" + LaneSettings.CLOSED, "");
        // Also without an edit, because the broker refuses the request while an earlier change is unconfirmed.
        broker.call(new CreateGroup(config.withAttributes(settings.closed() == closed ? Map.of() : edit)));
        if (!closed) {
            return isIn(State.OPEN, broker, lane) ? "open" : "opens when it has a running consumer";
        }
        if (!broker.client()
                .poller()
                .until(
                        HAND_BACK_TIMEOUT,
                        () -> isIn(State.CLOSED, broker, lane)
                                || broker.lanes(lane).isEmpty())) {
            throw AdminException.rejected("lane " + lane
                    + " is closed, but still hands its messages back; see 'pharos doctor', and run the command again");
        }
        return "closed";
    }

    private static boolean isIn(State state, BrokerClient broker, String lane) {
        return broker.lanes(lane).stream().anyMatch(row -> row.group().equals(lane) && row.state() == state);
    }

    /** Makes a lane an ordinary group that continues where its base group is. It keeps the settings that it has inherited. */
    public List<Outcome> promote(Scope scope, String lane) {
        ResourceNames.checkGroup(lane);
        Survey<GroupConfig> found = Survey.locate(client, scope, "group", lane, broker -> broker.groupsFor(lane));
        ResumableChange promotion = ResumableChange.of(found, NoteKeys.of(CatalogKind.GROUP, lane, List.of("promote")));
        Map.Entry<BrokerClient, GroupConfig> own = found.value().entrySet().stream()
                .filter(entry -> LaneSettings.of(entry.getValue()) != null)
                .findFirst()
                .orElse(null);
        if (own != null) {
            return promotion.run(() -> promote(found, own));
        } else if (!promotion.isUnfinished()) {
            throw notALane(lane);
        }
        return promotion.end(ChangeExecutor.run(
                ChangePlan.of(ChangePlan.Kind.ADDITIVE, found, (broker, config) -> Step.of(() -> "already promoted"))));
    }

    private List<Outcome> promote(Survey<GroupConfig> found, Map.Entry<BrokerClient, GroupConfig> own) {
        GroupConfig inherited =
                LaneInheritance.keptBy(own.getValue(), own.getKey().groups()::get);
        Map<String, String> kept = new TreeMap<>(inherited.attributes());
        kept.keySet().removeIf(name -> name.startsWith("lane."));
        Set<String> removed = found.value().values().stream()
                .flatMap(group -> group.attributes().keySet().stream())
                .filter(name -> !kept.containsKey(name))
                .collect(Collectors.toSet());
        return new GroupAdmin(client)
                .update(
                        found.scope(),
                        own.getValue().name(),
                        new GroupChange(null, inherited.consumeMessageOrderly(), kept, removed));
    }

    /** A change that removes {@code lane.of} keeps the inherited attributes, unless it removes or contradicts them. */
    static GroupChange withInherited(
            Map<BrokerClient, Map<String, GroupConfig>> tables, String lane, GroupChange change) {
        if (!change.removed().contains(LaneSettings.OF)) {
            return change;
        }
        Map<String, String> attributes = new TreeMap<>();
        tables.values().forEach(groups -> {
            GroupConfig own = groups.get(lane);
            if (own != null) {
                attributes.putAll(LanePromotion.keptAfter(own, groups::get, change.preview(own)));
            }
        });
        attributes.keySet().removeAll(change.removed());
        attributes.putAll(change.attributes());
        return new GroupChange(change.maxRetries(), change.ordered(), attributes, change.removed());
    }

    private static AdminException notALane(String group) {
        return AdminException.rejected(
                "group " + group + " is not a lane; 'pharos group describe " + group + "' lists its lanes");
    }

    /** Deletes a group that is a lane or has one. Call it before deleting the group's retries and dead letters, which another group may need. */
    public static void deleteIfInFamily(BrokerClient broker, String group) {
        Map<String, GroupConfig> groups = broker.groups();
        if (LaneSettings.of(groups.get(group)) != null) {
            setClosed(broker, requireNonNull(groups.get(group)), true);
        }
        if (isInFamily(group, groups)) {
            whileHandingBack(broker, true, () -> broker.call(new DeleteGroup(group, true)));
        }
    }

    private static boolean isInFamily(String group, Map<String, GroupConfig> groups) {
        return LaneSettings.of(groups.get(group)) != null
                || groups.values().stream()
                        .anyMatch(other -> group.equals(other.attributes().get(LaneSettings.OF)));
    }

    /** Sends a request. If it ends a lane, the broker is busy until that lane has handed its messages back, so it is repeated. */
    public static void whileHandingBack(BrokerClient broker, boolean endsLane, Runnable request) {
        if (!endsLane || !broker.client().poller().until(HAND_BACK_TIMEOUT, () -> runUnlessBusy(request))) {
            request.run();
        }
    }

    private static boolean runUnlessBusy(Runnable request) {
        try {
            request.run();
            return true;
        } catch (AdminException failure) {
            if (!failure.hasCode(ResponseCode.SYSTEM_BUSY)) {
                throw failure;
            }
            return false;
        }
    }

    /** Brokers can differ in the other groups of a family, so a change of one is checked against all brokers before any gets it. */
    static void check(Map<BrokerClient, Map<String, GroupConfig>> tables, String group, GroupChange change) {
        requireSupport(tables.keySet(), change.attributes());
        boolean namesBase = change.attributes().containsKey(LaneSettings.OF);
        List<GroupConfig> cluster = tables.values().stream()
                .flatMap(groups -> groups.values().stream())
                .toList();
        for (Map<String, GroupConfig> groups : tables.values()) {
            if (namesBase || isInFamily(group, groups)) {
                GroupConfig after = change.preview(groups.getOrDefault(group, GroupConfig.of(group)));
                new GroupDraft(groups, ResourceNames::isSystemGroup)
                        .problemOf(after)
                        .or(() -> namesBase ? GroupDraft.misspelledBase(after, cluster) : Optional.empty())
                        .ifPresent(problem -> {
                            throw AdminException.rejected(problem);
                        });
            }
        }
    }

    /** On a broker without lanes, the lane would be an ordinary group, and its consumers would get every message. */
    public static void requireSupport(Collection<BrokerClient> brokers, Map<String, String> attributes) {
        for (BrokerClient broker : attributes.containsKey(LaneSettings.OF) ? brokers : List.<BrokerClient>of()) {
            if (broker.call(
                                    new GetLanes(requireNonNull(attributes.get(LaneSettings.OF))),
                                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                            .code()
                    != ResponseCode.SUCCESS) {
                throw AdminException.rejected(
                        "broker " + broker.name() + " has no lanes, because it runs Apache RocketMQ");
            }
        }
    }
}
