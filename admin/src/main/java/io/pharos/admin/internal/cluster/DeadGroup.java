package io.pharos.admin.internal.cluster;

import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A broker group of which no name server lists any replica, although the roster or a controller has it.
 *
 * @param controlled whether a controller knows it
 * @param retired whether it was drained or removed from the roster
 */
public record DeadGroup(String name, String detail, boolean controlled, boolean retired) {
    static DeadGroup of(RosterEntry group) {
        return new DeadGroup(
                group.name(), "last at " + String.join(", ", group.replicas().values()), false, false);
    }

    /** The dead groups by name. */
    public static List<DeadGroup> find(Roster roster, List<ReplicaGroups.Group> replicated) {
        Map<String, DeadGroup> dead = new TreeMap<>();
        roster.missing(Scope.ALL).forEach(group -> dead.put(group.name(), of(group)));
        for (ReplicaGroups.Group group : replicated) {
            if (!group.hasRegisteredReplica()) {
                String replicas = group.replicas().stream()
                        .map(replica -> replica.address() + " is " + replica.problem())
                        .collect(Collectors.joining(", "));
                boolean retired = roster.find(group.name()).isPresent() && !roster.isMember(group.name());
                dead.put(group.name(), new DeadGroup(group.name(), replicas, true, retired));
            }
        }
        return List.copyOf(dead.values());
    }

    /** A sentence without its subject, which is the group. */
    public String problem() {
        return "has no registered replica, so its messages are unavailable (" + detail + ")";
    }

    public String remedy() {
        return controlled
                ? "start its replicas; if the group is gone for good, run 'pharos replica remove " + name + " --all'"
                : "start its brokers, or go on without it: 'pharos broker remove " + name + "'";
    }
}
