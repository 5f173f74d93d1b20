package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks the lanes of all brokers. */
final class LaneChecks {
    private LaneChecks() {}

    /** A broker that does not respond is reported by the other checks. */
    static List<Finding> examine(AdminClient client, List<BrokerClient> brokers) {
        Map<BrokerClient, Map<String, GroupConfig>> tables =
                client.gather(brokers, BrokerClient::groups).value();
        return client.gather(tables.keySet(), broker -> examine(broker, tables)).value().values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<Finding> examine(BrokerClient broker, Map<BrokerClient, Map<String, GroupConfig>> tables) {
        List<Finding> findings = new ArrayList<>();
        Set<String> bases = new TreeSet<>();
        for (GroupConfig group : requireNonNull(tables.get(broker)).values()) {
            LaneSettings lane = LaneSettings.of(group);
            if (lane == null) {
                continue;
            }
            bases.add(lane.base());
            String name = group.name();
            tables.forEach((other, groups) -> {
                if (other.ref().cluster().equals(broker.ref().cluster())
                        && groups.containsKey(name)
                        && LaneSettings.of(groups.get(name)) == null) {
                    findings.add(Finding.ofGroup(
                            Finding.Check.LANE,
                            name,
                            "is an ordinary group on " + other.name() + ", where both it and " + lane.base()
                                    + " receive every message",
                            "run 'pharos group update " + name + " --attribute " + LaneSettings.OF + "=" + lane.base()
                                    + " --attribute "
                                    + (lane.match().isEmpty()
                                            ? LaneSettings.PERCENT + "=" + lane.percent()
                                            : LaneSettings.MATCH + "=" + lane.match())
                                    + "'"));
                }
            });
        }
        for (String base : bases) {
            broker.lanes(base)
                    .forEach(row -> row.problems()
                            .forEach(found -> findings.add(Finding.ofGroup(
                                    Finding.Check.LANE, row.group(), found.problem(), found.remedy()))));
        }
        return findings;
    }
}
