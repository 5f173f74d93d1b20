package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.extension.RouteExplanation;
import io.pharos.protocol.route.ClusterInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A broker group of which no name server lists any replica. A controller remembers such a group until it is removed. Any
 * other group is remembered for a day, by the name servers that saw it leave.
 *
 * @param cluster empty if it is unknown
 * @param controlled whether a controller knows it
 * @param drained whether an operator has fenced it, which suggests that it was stopped on purpose
 */
public record DeadGroup(String cluster, String name, String detail, boolean controlled, boolean drained) {
    /** The reason of the fences that {@code pharos restart} sets. */
    public static final String RESTART_FENCE = "restart";

    private static final Duration REMEMBERED = Duration.ofDays(1);

    /** The dead groups by name. {@code views} has those of the name servers that respond. */
    public static List<DeadGroup> find(
            AdminClient client, Map<String, ClusterInfo> views, List<ReplicaGroups.Group> replicated) {
        Map<String, RouteExplanation.Left> departed = new TreeMap<>();
        AbsentGroups.departures(client, views.keySet(), REMEMBERED).stream()
                .filter(left ->
                        views.values().stream().noneMatch(view -> view.brokers().containsKey(left.brokerName())))
                .filter(left -> !left.why().equals("came back under another broker name"))
                .forEach(left -> departed.putIfAbsent(left.brokerName(), left));
        List<ReplicaGroups.Group> controlled = replicated.stream()
                .filter(group -> !group.hasRegisteredReplica())
                .toList();
        if (departed.isEmpty() && controlled.isEmpty()) {
            return List.of();
        }
        List<FenceAdmin.Fence> fences =
                new FenceAdmin(client).list(views.keySet()).value();
        Map<String, DeadGroup> dead = new TreeMap<>();
        departed.forEach((name, left) -> dead.put(
                name,
                new DeadGroup(
                        left.cluster(),
                        name,
                        "the last one left " + left.agoMillis() / 1_000 + " s ago: " + left.why(),
                        false,
                        isDrained(name, fences))));
        for (ReplicaGroups.Group group : controlled) {
            String replicas = group.replicas().stream()
                    .map(replica -> replica.address() + " is " + replica.problem())
                    .collect(Collectors.joining(", "));
            RouteExplanation.Left left = departed.get(group.name());
            String cluster = left == null ? "" : left.cluster();
            dead.put(
                    group.name(),
                    new DeadGroup(cluster, group.name(), replicas, true, isDrained(group.name(), fences)));
        }
        return List.copyOf(dead.values());
    }

    /** The groups of a scope that have left the name servers without being drained, and that a command therefore misses. */
    public static List<DeadGroup> missedBy(AdminClient client, Scope scope) {
        return !scope.brokers().isEmpty()
                ? List.of()
                : find(client, new Discovery(client).views().value(), List.of()).stream()
                        .filter(dead ->
                                !dead.drained && (scope.cluster() == null || dead.cluster.equals(scope.cluster())))
                        .toList();
    }

    /** Refuses a change that would miss a group. */
    public static void requireNone(AdminClient client, Scope scope) {
        missedBy(client, scope).stream().findFirst().ifPresent(dead -> {
            throw AdminException.rejected(
                    dead.name + " " + dead.problem() + "; start it, or name the other brokers with --broker");
        });
    }

    /**
     * Like {@link #missedBy}, with the groups that only a controller remembers, such as after a restart of all name servers.
     * Their cluster is unknown and they may be long retired, so they justify a warning but no failure.
     */
    public static List<DeadGroup> possiblyMissedBy(AdminClient client, Scope scope) {
        if (!scope.brokers().isEmpty()) {
            return List.of();
        }
        Map<String, ClusterInfo> views = new Discovery(client).views().value();
        Set<String> registered = views.values().stream()
                .flatMap(view -> view.brokers().keySet().stream())
                .collect(Collectors.toSet());
        ControllerAdmin admin = new ControllerAdmin(client);
        // The controller of an unresponsive name server would cost another timeout.
        List<String> controllers = client.gather(views.keySet(), admin::hostedBy).value().values().stream()
                .flatMap(Optional::stream)
                .toList();
        return find(client, views, ReplicaGroups.unregistered(admin, admin.voters(controllers), registered)).stream()
                .filter(dead -> !dead.drained
                        && (scope.cluster() == null || dead.cluster.isEmpty() || dead.cluster.equals(scope.cluster())))
                .toList();
    }

    private static boolean isDrained(String group, List<FenceAdmin.Fence> fences) {
        return fences.stream()
                .anyMatch(fence -> fence.isOn(group, null) && !fence.reason().equals(RESTART_FENCE));
    }

    /** A sentence without its subject, which is the group. */
    public String problem() {
        return "has no registered replica, so its messages are unavailable (" + detail + ")";
    }

    public String remedy() {
        return controlled
                ? "start its replicas; if the group is gone for good, run 'pharos replica remove " + name + " --all'"
                : "start its brokers; a group that is gone for good is forgotten after a day";
    }
}
