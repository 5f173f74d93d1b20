package io.pharos.admin.internal.cluster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a send to a broker group, or a read from it, would succeed.
 *
 * @param reason a sentence without its subject, which is the group; empty for {@link Status#OK}
 */
public record Availability(Status status, String reason) {
    private static final Availability OK = new Availability(Status.OK, "");

    /** The first that applies, from the last to the first. */
    public enum Status {
        OK,
        /** An operator has taken the permission away, or set a fence. */
        STOPPED,
        TOO_FEW_REPLICAS,
        STORE_FAILURE,
        /** The brokers deny this caller. */
        UNKNOWN,
        UNREACHABLE,
        NO_MASTER,
        GROUP_DOWN
    }

    /** Whether the operation fails, although no operator has stopped it. */
    public boolean isFault() {
        return status != Status.OK && status != Status.STOPPED && status != Status.UNKNOWN;
    }

    static Availability ofSends(BrokerGroup group) {
        Replica master = group.master().orElse(null);
        if (master == null) {
            return group.hasRegisteredReplica() ? new Availability(Status.NO_MASTER, "has no master") : down(group);
        }
        if (!master.up()) {
            return unreadable(master.state() == Replica.State.DENIED, "has a master that does not respond");
        }
        if (master.storeProblem() != null) {
            return new Availability(Status.STORE_FAILURE, "cannot store messages: " + master.storeProblem());
        }
        String lack = lackOfReplicas(group, master);
        if (lack != null) {
            return new Availability(Status.TOO_FEW_REPLICAS, lack);
        }
        Report report = master.report();
        if (report != null && !Permissions.canWrite(report.permission())) {
            return new Availability(Status.STOPPED, "is read-only: brokerPermission=" + report.permission());
        }
        return group.readOnlyAt().isEmpty()
                ? OK
                : new Availability(
                        Status.STOPPED,
                        "is not writable in the routes of " + group.readOnlyAt().get(0));
    }

    private static @Nullable String lackOfReplicas(BrokerGroup group, Replica master) {
        Long minimum = group.minInSyncReplicas();
        if (minimum != null && group.runningInSync() < minimum) {
            return "has " + group.runningInSync() + " of " + group.replicas().size()
                    + " replicas running in sync, and minInSyncReplicas is " + minimum;
        }
        for (Replica replica : group.replicas()) {
            if (replica.state() == Replica.State.DOWN && Boolean.TRUE.equals(replica.inSync())) {
                return "waits for replica " + replica.id()
                        + ", which is down, until the controllers remove it from the sync state set";
            }
        }
        // The alert PharosTooFewReplicas has the same source. An asynchronous master waits for no slave.
        Report report = master.report();
        boolean isAsynchronous = group.controllers().isEmpty()
                && report != null
                && !"SYNC_MASTER".equals(report.config().values().get("brokerRole"));
        return master.problem() == null || isAsynchronous ? null : "cannot confirm messages: " + master.problem();
    }

    /** Clients read from the master while it is registered, and otherwise from a slave. */
    static Availability ofReads(BrokerGroup group) {
        if (!group.hasRegisteredReplica()) {
            return down(group);
        }
        List<Replica> sources = group.master().map(List::of).orElse(group.replicas());
        Report report = sources.stream()
                .flatMap(replica -> Stream.ofNullable(replica.report()))
                .findFirst()
                .orElse(null);
        if (report == null) {
            return unreadable(
                    sources.stream().anyMatch(replica -> replica.state() == Replica.State.DENIED),
                    group.hasMaster() ? "has a master that does not respond" : "has no replica that responds");
        }
        return Permissions.canRead(report.permission())
                ? OK
                : new Availability(Status.STOPPED, "is not readable: brokerPermission=" + report.permission());
    }

    private static Availability unreadable(boolean isDenied, String otherwise) {
        return isDenied
                ? new Availability(Status.UNKNOWN, "does not show its state to this caller")
                : new Availability(Status.UNREACHABLE, otherwise);
    }

    private static Availability down(BrokerGroup group) {
        return down(group.replicas().stream()
                .map(replica -> replica.address() + " is " + replica.problem())
                .collect(Collectors.joining(", ")));
    }

    static Availability down(String replicas) {
        return new Availability(
                Status.GROUP_DOWN, "has no registered replica, so its messages are unavailable (" + replicas + ")");
    }
}
