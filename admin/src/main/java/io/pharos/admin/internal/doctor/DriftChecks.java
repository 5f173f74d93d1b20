package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.catchup.Conflicts;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Report;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Examples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds broker groups that are behind or wait for their undrain, and run-time settings on which groups differ. */
final class DriftChecks {
    private static final int MAX_STEPS = 10;

    private DriftChecks() {}

    /** {@code masters} are the registered ones that respond. */
    static List<Finding> examine(ClusterSnapshot cluster, Map<BrokerClient, Report> masters) {
        Roster roster = cluster.roster();
        List<Finding> findings = new ArrayList<>();
        cluster.members().stream()
                .filter(group -> isRefused(roster, group))
                .forEach(group -> findings.add(outdated(roster, group)));
        masters.forEach((master, report) -> {
            List<Finding> conflicts = report.hasConflicts() ? conflicts(master) : List.of();
            if (!conflicts.isEmpty()) {
                findings.addAll(conflicts);
            } else if (report.behind() != null) {
                findings.add(new Finding(
                        Finding.Check.DRIFT,
                        master.name(),
                        "is behind the cluster: " + report.behind(),
                        "remove that cause, or change the same thing again; the group then catches up by itself"));
            } else if (!roster.isOutdated(master.name())
                    && roster.refused().stream()
                            .anyMatch(broker -> broker.name().equals(master.name()))) {
                findings.add(new Finding(
                        Finding.Check.DRIFT,
                        master.name(),
                        "is refused by a name server that has missed its return",
                        remedy(master.name(), false)));
            }
        });
        Set<String> behind = findings.stream().map(Finding::subject).collect(Collectors.toSet());
        masters.keySet().stream()
                .filter(master -> !behind.contains(master.name()))
                .collect(Collectors.groupingBy(
                        master -> master.ref().cluster(),
                        TreeMap::new,
                        Collectors.mapping(master -> requireNonNull(masters.get(master)), Collectors.toList())))
                .forEach((name, reports) -> findings.addAll(settings(name, reports)));
        return findings;
    }

    /** Without the right to list topics, the caller gets only the finding that the group is behind. */
    private static List<Finding> conflicts(BrokerClient master) {
        return AdminClient.attempt(new Conflicts(master), Conflicts::list).value().orElse(List.of()).stream()
                .limit(MAX_STEPS)
                .map(conflict -> new Finding(
                        Finding.Check.DRIFT,
                        master.name(),
                        "is behind the cluster: " + conflict.describe(),
                        "run 'pharos broker resolve " + master.name() + " " + conflict.arguments()
                                + " --keep', or the same with --apply"))
                .toList();
    }

    /** Whether a group runs with a store that waits for its undrain. Empty replicas are admitted, and only lack a master. */
    static boolean isRefused(Roster roster, BrokerGroup group) {
        return roster.isOutdated(group.name()) && (group.hasMaster() || !group.hasRegisteredReplica());
    }

    private static Finding outdated(Roster roster, BrokerGroup group) {
        String name = group.name();
        String problem = "is running, but lacks changes from after its drain or removal"
                + (group.hasMaster() ? "" : ", so the name servers refuse it");
        try {
            BrokerClient master = Readmission.target(roster, name);
            List<String> steps = CatchUp.of(roster, master, Set.of()).steps();
            return new Finding(
                    Finding.Check.DRIFT,
                    name,
                    problem + (steps.isEmpty() ? "" : ": " + Examples.of(steps, MAX_STEPS)),
                    remedy(name, !Permissions.canWrite(master.permission())));
        } catch (AdminException obstacle) {
            String cause = obstacle.getMessage();
            return new Finding(
                    Finding.Check.DRIFT,
                    name,
                    problem,
                    obstacle.hasCode(AdminException.NEEDS_OTHER_COMMAND)
                            ? cause
                            : cause + "; then " + remedy(name, false));
        }
    }

    private static String remedy(String broker, boolean isDrained) {
        return "run 'pharos " + (isDrained ? "undrain " : "broker add ") + broker + "'";
    }

    /** After the loss of a region, the operator has lifted this limit for some groups on purpose. */
    private static String riskOf(String key) {
        return key.equals("mirrorMaxLagSeconds")
                ? "; first check 'pharos mirror status', because a limit stops the sends of a group whose standbys are down"
                : "";
    }

    /** A shorter retention would delete messages. */
    private static String proposal(String key, String changed, List<Report> masters) {
        if (!key.equals("fileReservedTime")) {
            return changed;
        }
        return Long.toString(masters.stream()
                .map(Report::config)
                .filter(config -> config.has(key))
                .mapToLong(config -> config.number(key))
                .max()
                .orElseThrow());
    }

    private static List<Finding> settings(String cluster, List<Report> masters) {
        Map<String, String> changed = new TreeMap<>();
        masters.forEach(master -> master.runtime().changedSettings().stream()
                .filter(key -> ConfigAdmin.isClusterWide(key) && master.config().has(key))
                .forEach(key -> changed.putIfAbsent(key, master.config().get(key, text -> text))));
        List<Finding> findings = new ArrayList<>();
        changed.forEach((key, value) -> {
            Map<String, Map<String, String>> byBroker = new TreeMap<>();
            masters.stream()
                    .map(Report::config)
                    .filter(config -> config.has(key))
                    .forEach(config -> byBroker.put(config.server(), Map.of(key, config.get(key, text -> text))));
            MemberChecks.differences(byBroker)
                    .forEach(difference -> findings.add(new Finding(
                            Finding.Check.DRIFT,
                            key,
                            "the setting differs between broker groups: " + difference,
                            "run 'pharos config set " + key + "=" + proposal(key, value, masters) + " --cluster "
                                    + cluster + "', or the same with another value" + riskOf(key))));
        });
        return findings;
    }
}
