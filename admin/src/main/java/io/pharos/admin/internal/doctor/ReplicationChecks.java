package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.replication.Build;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds faults in replicated groups and their controllers. */
final class ReplicationChecks {
    /** The default of {@code haMaxGapNotInSync}. */
    private static final long MAX_LAG_BYTES = 256L << 20;

    private static final String REBUILD = "If most controllers have lost their state, run 'pharos recover'";

    private ReplicationChecks() {}

    /** {@code lacksAlias} is whether a server may be unreachable only because the caller is in another network. */
    static List<Finding> examine(
            List<BrokerGroup> groups, List<ControllerAdmin.Voter> controllers, Predicate<String> lacksAlias) {
        List<Finding> findings = new ArrayList<>();
        for (ControllerAdmin.Voter voter : controllers) {
            String problem = voter.problem();
            if (voter.deniesCaller()) {
                findings.add(Finding.denied(voter.address(), String.valueOf(problem)));
            } else if (voter.role() == ControllerAdmin.Role.FAILED && lacksAlias.test(voter.address())) {
                findings.add(NetworkChecks.unreachableController(voter.address()));
            } else if (problem != null) {
                findings.add(new Finding(
                        Check.CONTROLLER,
                        voter.address(),
                        problem,
                        voter.role() == ControllerAdmin.Role.FAILED
                                ? "start the name server that runs this controller; elections need a majority"
                                : "see this name server's log; all need the same controllerDLegerPeers. " + REBUILD));
            }
        }
        for (BrokerGroup group : groups) {
            Availability sends = group.sends();
            if (sends.status() == Availability.Status.GROUP_DOWN) {
                findings.add(new Finding(Check.GROUP_DOWN, group.name(), sends.reason(), group.remedyWhenDown()));
            }
            if (!group.hasRegisteredReplica() || !group.isReplicated()) {
                continue;
            }
            Optional<Finding> noLeader = leader(group, controllers)
                    .filter(finding -> group.controllers().stream().noneMatch(lacksAlias));
            noLeader.ifPresent(findings::add);
            findings.addAll(missingMembers(group));
            if (sends.status() == Availability.Status.NO_MASTER) {
                findings.add(noMaster(group, noLeader.isEmpty()));
            } else {
                syncStateSet(group).ifPresent(findings::add);
            }
            for (Replica replica : group.replicas()) {
                tooOld(group, replica).ifPresent(findings::add);
                if (replica.state() != Replica.State.UNREACHABLE || !lacksAlias.test(replica.address())) {
                    replica(group, replica).ifPresent(findings::add);
                }
                log(group, replica).ifPresent(findings::add);
            }
        }
        return findings;
    }

    private static Optional<Finding> leader(BrokerGroup group, List<ControllerAdmin.Voter> voters) {
        // A follower knows a leader, which controllerAddr need not list.
        boolean hasLeader = voters.stream()
                .filter(voter -> group.controllers().contains(voter.address()))
                .anyMatch(voter ->
                        voter.role() == ControllerAdmin.Role.LEADER || voter.role() == ControllerAdmin.Role.FOLLOWER);
        return hasLeader || group.controllers().isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        Check.CONTROLLER,
                        String.join(";", group.controllers()),
                        "no controller is the leader, so a failed master is not replaced",
                        "start a majority of the controllers; a new group needs all of them once. " + REBUILD));
    }

    /** The remedy for a group that an interrupted migration has left without service. */
    static String finishMigration(String broker) {
        return "a migration is unfinished; run 'pharos migrate " + broker + "' again, or with --abort";
    }

    /** Without a controller leader and a roster, only the sync state set shows a replica that is down. */
    private static List<Finding> missingMembers(BrokerGroup group) {
        List<Long> members = group.syncStateSet();
        List<Long> listed = group.replicas().stream().map(Replica::id).toList();
        // A master that does not respond is listed as 0, so its id is unknown.
        if (members == null || listed.contains(0L)) {
            return List.of();
        }
        return members.stream()
                .filter(id -> !listed.contains(id))
                .map(id -> new Finding(
                        Check.REPLICATION,
                        group.name() + "/" + id,
                        "is in the sync state set but not registered; if it is down, no send can be confirmed",
                        "start it, or start a majority of the controllers, so that the group can go on without it"))
                .toList();
    }

    private static Finding noMaster(BrokerGroup group, boolean hasLeader) {
        String fixedRoles = group.replicas().stream().anyMatch(replica -> replica.id() == ApacheFence.RETIRED_ID)
                ? "if the Pharos master is down, start it; otherwise " + finishMigration(group.name())
                : "start the master, or restart a slave with brokerId=0 and a master's brokerRole";
        boolean diskPreventsElection = group.replicas().stream()
                .anyMatch(replica -> replica.storeProblem() != null && Boolean.TRUE.equals(replica.inSync()));
        String controlled = diskPreventsElection
                ? "free or repair the disks of its sync state set, and start the members that are down; a replica whose disk rejects sends is not elected"
                : "start the members of its sync state set; if they are lost, run 'pharos recover " + group.name()
                        + "', which compares the logs and gives up none unless you choose that";
        if (!hasLeader) {
            controlled = "start a majority of the controllers, which then elect one. " + REBUILD;
        }
        return new Finding(
                Check.NO_MASTER,
                group.name(),
                "has no master, so it accepts no messages",
                group.controllers().isEmpty() ? fixedRoles : controlled);
    }

    private static Optional<Finding> syncStateSet(BrokerGroup group) {
        Long minimum = group.minInSyncReplicas();
        long live = group.runningInSync();
        boolean isRejecting = group.sends().status() == Availability.Status.TOO_FEW_REPLICAS;
        if (minimum == null || (live > minimum && !isRejecting)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Check.SYNC_STATE_SET,
                group.name(),
                "running replicas in sync: " + live + ", minInSyncReplicas: " + minimum + "; "
                        + (live < minimum
                                ? "sends are rejected"
                                : isRejecting ? "it " + group.sends().reason() : "sends stop if one more fails"),
                "start the missing replicas, or add one with an empty store"));
    }

    private static Optional<Finding> replica(BrokerGroup group, Replica replica) {
        String subject = subject(group, replica);
        String problem = replica.problem();
        Long lag = replica.lagBytes();
        // The group's own finding covers a fixed master that is down, and a master that only lacks replicas.
        boolean isCovered = replica.role() == Replica.Role.MASTER
                && (replica.state() == Replica.State.DOWN
                        || (replica.up() && group.runningInSync() < requireNonNullElse(group.minInSyncReplicas(), 0L)));
        if (problem != null
                && !isCovered
                && replica.state() != Replica.State.DENIED
                && (group.hasMaster() || !replica.up())) {
            String remedy = switch (replica.state()) {
                case UP, DENIED -> "see this broker's log, and check that the replicas can reach each other";
                case UNREGISTERED -> replica.remedyWhenUnregistered();
                case UNREACHABLE, DOWN -> "start it; if it is gone for good, " + whenGone(group, replica);
            };
            return Optional.of(new Finding(Check.REPLICATION, subject, problem, remedy));
        }
        return lag == null || lag <= MAX_LAG_BYTES
                ? Optional.empty()
                : Optional.of(new Finding(
                        Check.REPLICATION,
                        subject,
                        "is " + (lag >> 20) + " MiB behind its master",
                        "if the lag in 'pharos cluster' does not shrink, check the slave's log, disk and network"));
    }

    /** The controllers refuse to remove a member of the sync state set. */
    private static String whenGone(BrokerGroup group, Replica replica) {
        if (group.controllers().isEmpty() || !Boolean.TRUE.equals(replica.inSync())) {
            return "remove it with '" + removal(group, replica) + "'";
        }
        return group.hasMaster()
                ? "start a replica with an empty directory, which takes its place in the sync state set"
                : "run 'pharos recover " + group.name() + "'";
    }

    private static String removal(BrokerGroup group, Replica replica) {
        return group.controllers().isEmpty()
                ? "pharos broker remove " + group.name() + (replica.id() == 0 ? "" : " --slave " + replica.id())
                : "pharos replica remove " + group.name() + " " + replica.id();
    }

    private static Optional<Finding> tooOld(BrokerGroup group, Replica replica) {
        Build build = replica.build();
        if (build == null) {
            return Optional.empty();
        }
        int used = requireNonNullElse(group.featureLevel(), Build.BASE_LEVEL);
        int newest = group.replicas().stream()
                .mapToInt(other -> requireNonNullElse(other.build(), build).featureLevel())
                .max()
                .orElse(used);
        if (build.featureLevel() >= Math.max(used, newest)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Check.REPLICATION,
                subject(group, replica),
                "is too old: it supports feature level " + build.featureLevel()
                        + (build.featureLevel() < used
                                ? ", and the group uses level " + used + ", so it gets no messages and is never elected"
                                : ", so the group cannot use the features of level " + newest),
                "upgrade this replica"));
    }

    private static String subject(BrokerGroup group, Replica replica) {
        return group.name() + "/" + replica.id() + " at " + replica.address();
    }

    private static Optional<Finding> log(BrokerGroup group, Replica replica) {
        LogSummary log = replica.log();
        if (log == null) {
            return Optional.empty();
        }
        if (log.corruptAt() != null) {
            return Optional.of(new Finding(
                    Check.REPLICATION,
                    subject(group, replica),
                    "has a corrupt record at offset " + log.corruptAt() + " of its commit log",
                    "keep the other replicas running, so that it can repair itself from them; then check its disk"));
        }
        return group.replicas().stream()
                .filter(other -> other.log() != null && log.lacksHeadOf(other.log()))
                .min(Comparator.comparingLong(
                        other -> requireNonNull(other.log()).start()))
                .map(
                        other -> new Finding(
                                Check.REPLICATION,
                                subject(group, replica),
                                "lacks unexpired messages: its log starts at offset " + log.start()
                                        + ", that of replica " + other.id() + " at "
                                        + requireNonNull(other.log()).start(),
                                "keep replica " + other.id() + ", and free space on this one's disk. "
                                        + (group.controllers().isEmpty()
                                                ? "Add a slave with an empty directory to get another complete copy"
                                                : "It then copies the log again, if minInSyncReplicas other replicas are in sync")));
    }
}
