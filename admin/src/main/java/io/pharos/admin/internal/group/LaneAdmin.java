package io.pharos.admin.internal.group;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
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
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetLanes.Row;
import io.pharos.protocol.internal.group.GetLanes.State;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.roster.Subject;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Shows, opens and closes lanes. */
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
        Survey<GroupConfig> found = Survey.locate(client, scope, "group", lane, BrokerClient::groups);
        found.requireOneCluster();
        return ChangeExecutor.run(ChangePlan.of(
                        ChangePlan.Kind.ADDITIVE,
                        found,
                        (broker, config) -> Step.of(() -> setClosed(broker, config, closed)))
                .changing(Subject.Type.GROUP.of(lane)));
    }

    private static String setClosed(BrokerClient broker, GroupConfig config, boolean closed) {
        String lane = config.name();
        LaneSettings settings = LaneSettings.of(config);
        if (settings == null) {
            throw AdminException.rejected(
                    "group " + lane + " is not a lane; 'pharos group describe " + lane + "' lists its lanes");
        }
        Map<String, String> edit =
                closed ? Map.of("+" + LaneSettings.CLOSED, "true") : Map.of("-" + LaneSettings.CLOSED, "");
        // Also without an edit, because the broker refuses the request while an earlier change is unconfirmed.
        broker.call(new CreateGroup(config.withAttributes(settings.closed() == closed ? Map.of() : edit)));
        if (!closed) {
            return isIn(State.OPEN, broker, lane) ? "open" : "opens when it has a running consumer";
        }
        if (!broker.client().poller().until(HAND_BACK_TIMEOUT, () -> isIn(State.CLOSED, broker, lane))) {
            throw AdminException.rejected("lane " + lane
                    + " is closed, but still hands its messages back; see 'pharos doctor', and run the command again");
        }
        return "closed";
    }

    private static boolean isIn(State state, BrokerClient broker, String lane) {
        return broker.lanes(lane).stream().anyMatch(row -> row.group().equals(lane) && row.state() == state);
    }

    /** Deletes a group if it is a lane. Call it before deleting the group's retry topic, whose messages go to the base group. */
    public static void deleteIfLane(BrokerClient broker, String group) {
        GroupConfig config = broker.groups().get(group);
        if (config != null && LaneSettings.of(config) != null) {
            setClosed(broker, config, true);
            broker.call(new DeleteGroup(group, true));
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
                throw AdminException.rejected("broker " + broker.name()
                        + " has no lanes, because it runs Apache RocketMQ or Pharos before 1.2; upgrade it");
            }
        }
    }
}
