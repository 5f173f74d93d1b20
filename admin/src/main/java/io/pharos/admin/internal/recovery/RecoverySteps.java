package io.pharos.admin.internal.recovery;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives the next steps of a recovery from the cluster's state. It stores no progress, so a recovery can be interrupted anywhere.
 *
 * @param broker null for all groups
 * @param replica the replica of that group that the operator has chosen; 0 is a master with a fixed role
 */
public record RecoverySteps(
        AdminClient client,
        @Nullable String broker,
        @Nullable Long replica) {
    /** At most one step for each set of controllers and each group; none if all have recovered. Changes nothing. */
    public List<RecoveryStep> next() {
        ClusterSnapshot cluster = ClusterSnapshot.read(client, client.nameServers(), false);
        Roster roster = cluster.roster().requireResponse();
        ControllerAdmin admin = new ControllerAdmin(client);
        List<RecoveryStep> steps = new ArrayList<>();
        Map<String, List<GroupRecovery>> controlled = new TreeMap<>();
        Set<String> leaders = new TreeSet<>();
        for (List<String> controllers : controllerSets(cluster)) {
            // A leader that has just been elected may not respond yet, or step down again.
            orWait(String.join(";", controllers), () -> {
                        Optional<String> leader = leaderOf(controllers);
                        if (leader.isEmpty()) {
                            return Optional.of(new ControllerRecovery(client, controllers).next());
                        }
                        // Brokers may know the same controllers under other names.
                        if (leaders.add(leader.get())) {
                            admin.allGroups(leader.get())
                                    .forEach(group -> controlled
                                            .computeIfAbsent(group.name(), first -> new ArrayList<>())
                                            .add(new GroupRecovery(roster, leader.get(), group, replica)));
                        }
                        return Optional.empty();
                    })
                    .ifPresent(steps::add);
        }
        // Without a leader, it is unknown which groups have lost their master.
        Set<String> names = new TreeSet<>(controlled.keySet());
        if (steps.isEmpty()) {
            cluster.groups().forEach(group -> names.add(group.name()));
            if (broker != null && !names.contains(broker)) {
                throw AdminException.notFound("broker", broker, names, "start its replicas");
            }
        }
        for (String name : names) {
            if (broker == null || broker.equals(name)) {
                orWait(name, () -> ofGroup(cluster, name, controlled.getOrDefault(name, List.of())))
                        .ifPresent(steps::add);
            }
        }
        return steps;
    }

    /** Under the address that the controllers themselves use. */
    private Optional<String> leaderOf(List<String> controllers) {
        return AdminClient.attempt(controllers, new ControllerAdmin(client)::leader)
                .value()
                .map(leader ->
                        client.call(leader, new GetControllerMetadata()).ext().get("controllerLeaderAddress"));
    }

    /** {@code regions} has the group at the controllers of each region, and is empty with fixed roles. */
    private Optional<RecoveryStep> ofGroup(ClusterSnapshot cluster, String name, List<GroupRecovery> regions) {
        if (regions.isEmpty()
                && cluster.group(name)
                        .filter(group -> !group.controllers().isEmpty())
                        .isPresent()) {
            return Optional.of(RecoveryStep.waiting(name, "Its replicas have not reported to the controllers yet."));
        }
        if (replica != null && regions.size() > 1) {
            throw AdminException.invalid(
                    "each region numbers the replicas of " + name + "; give -n the name servers of only one region");
        }
        if (replica != null && regions.isEmpty() != (replica == 0)) {
            throw AdminException.invalid("--replica is 0 for a master with a fixed role, and otherwise an id that"
                    + " 'pharos recover " + name + " --dry-run' lists");
        }
        long master = regions.stream()
                .mapToLong(region -> region.group().masterId())
                .max()
                .orElse(0);
        return regions.stream()
                .flatMap(region -> region.next().stream())
                .findFirst()
                .or(() -> new StoreRecovery(cluster.roster(), name, master, replica != null).next())
                .or(() -> lackOfReplicas(cluster, name));
    }

    private static Optional<RecoveryStep> lackOfReplicas(ClusterSnapshot cluster, String name) {
        return cluster.group(name)
                .filter(group -> !cluster.roster().isRetired(name))
                .map(BrokerGroup::sends)
                .filter(sends -> sends.status() == Availability.Status.TOO_FEW_REPLICAS)
                .map(sends -> RecoveryStep.waiting(
                        name, "It " + sends.reason() + ". Start the other replicas, and let them copy the log."));
    }

    /** One group's trouble must not keep the others down. */
    private static Optional<RecoveryStep> orWait(String name, Supplier<Optional<RecoveryStep>> step) {
        try {
            return step.get();
        } catch (AdminException failure) {
            if (failure.kind() == AdminException.Kind.INVALID || failure.isMissingRight()) {
                throw failure;
            }
            return Optional.of(RecoveryStep.waiting(name, failure.getMessage()));
        }
    }

    /** Each region has its own controllers. Lists that overlap belong to one set. */
    private List<List<String>> controllerSets(ClusterSnapshot cluster) {
        List<List<String>> lists = new ArrayList<>(
                client.gather(cluster.roster().views().keySet(), new ControllerAdmin(client)::inNameServer)
                        .value()
                        .values());
        // A broker's list may still name lost machines, so it counts only if the name servers do not show theirs.
        cluster.groups().forEach(group -> {
            if (lists.stream().allMatch(list -> Collections.disjoint(list, group.controllers()))) {
                lists.add(group.controllers());
            }
        });
        List<List<String>> sets = new ArrayList<>();
        for (List<String> list : lists) {
            Set<String> merged = new TreeSet<>(list);
            sets.stream().filter(set -> !Collections.disjoint(set, list)).forEach(merged::addAll);
            sets.removeIf(set -> !Collections.disjoint(set, list));
            if (!merged.isEmpty()) {
                sets.add(List.copyOf(merged));
            }
        }
        return sets;
    }
}
