package io.pharos.app.internal.cluster;

import io.pharos.admin.internal.cluster.ClusterAdmin;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.cluster.ReplicaGroups;
import io.pharos.admin.internal.cluster.Topology;
import io.pharos.app.internal.cli.ClientCommand;
import io.pharos.app.internal.cli.Table;
import io.pharos.app.internal.cli.Times;
import io.pharos.protocol.internal.replication.Build;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code pharos cluster}. */
@Command(name = "cluster", description = "Shows the name servers, brokers, replicas and controllers.")
public final class ClusterCommand extends ClientCommand {
    @Override
    protected int run() {
        return output().report("cluster", new ClusterAdmin(admin()).overview(), this::print);
    }

    private void print(ClusterAdmin.Overview overview) {
        Table nameServers = new Table("NAME-SERVER", "STATUS", "BROKERS", "BUILD");
        overview.nameServers()
                .forEach(server -> nameServers.row(
                        server.address(),
                        server.brokers() == null ? "FAILED" : "up",
                        server.brokers(),
                        describe(server.build())));
        Table brokers = new Table(
                "CLUSTER", "BROKER", "ADDRESS", "STATUS", "VERSION", "UPTIME", "IN/S", "OUT/S", "DISK%", "SLAVES",
                "BUILD", "LEVEL");
        for (ClusterAdmin.BrokerStatus broker : overview.brokers()) {
            ClusterAdmin.BrokerStats stats = broker.stats();
            if (stats == null) {
                brokers.row(
                        broker.cluster(),
                        broker.name(),
                        broker.address(),
                        "FAILED",
                        null,
                        null,
                        null,
                        null,
                        null,
                        broker.slaves(),
                        null,
                        null);
            } else {
                brokers.row(
                        broker.cluster(),
                        broker.name(),
                        broker.address(),
                        stats.permission() + (broker.fenced() ? ",fenced" : ""),
                        stats.version(),
                        Times.format(stats.uptimeSeconds()),
                        stats.inPerSecond(),
                        stats.outPerSecond(),
                        stats.diskPercent(),
                        broker.slaves(),
                        describe(stats.build()),
                        stats.featureLevel());
            }
        }
        output().table(nameServers);
        output().line("");
        output().table(brokers);
        printReplicas(overview.replication().groups());
        printControllers(overview.replication().controllers());
    }

    /** The version and the highest feature level that it supports, as one word. */
    private static @Nullable String describe(@Nullable Build build) {
        return build == null ? null : build.version() + "/" + build.featureLevel();
    }

    private void printReplicas(List<ReplicaGroups.Group> groups) {
        if (groups.isEmpty()) {
            return;
        }
        Table summary = new Table("GROUP", "FAILOVER", "MASTER", "EPOCH", "SYNC-STATE-SET", "MIN-IN-SYNC", "LEVEL");
        Table replicas = new Table(
                "GROUP",
                "REPLICA",
                "ROLE",
                "ADDRESS",
                "IN-SYNC",
                "LAG-BYTES",
                "LOG-EPOCH",
                "LOG-START",
                "LOG-END",
                "BUILD",
                "PROBLEM");
        for (ReplicaGroups.Group group : groups) {
            String master = "NONE";
            for (ReplicaGroups.Replica replica : group.replicas()) {
                master = replica.role() == Topology.Role.MASTER ? Long.toString(replica.id()) : master;
                LogSummary log = replica.log();
                replicas.row(
                        group.name(),
                        replica.id(),
                        replica.up() || replica.deniesCaller()
                                ? replica.role().name().toLowerCase(Locale.ROOT)
                                : "DOWN",
                        replica.address(),
                        replica.inSync(),
                        replica.lagBytes(),
                        log == null ? null : log.epoch(),
                        log == null ? null : log.start(),
                        log == null ? null : log.end(),
                        describe(replica.build()),
                        problemOf(replica));
            }
            summary.row(
                    group.name(),
                    failoverOf(group),
                    master,
                    group.epoch(),
                    group.syncStateSet(),
                    group.minInSyncReplicas(),
                    group.featureLevel());
        }
        output().line("");
        output().table(summary);
        output().line("");
        output().table(replicas);
    }

    static @Nullable String problemOf(ReplicaGroups.Replica replica) {
        LogSummary log = replica.log();
        String problem = replica.problem() == null ? replica.storeProblem() : replica.problem();
        return problem == null && log != null && log.corruptAt() != null
                ? "corrupt at offset " + log.corruptAt()
                : problem;
    }

    /** Null if no replica could say whether it has a controller. */
    private static @Nullable String failoverOf(ReplicaGroups.Group group) {
        if (!group.controllers().isEmpty()) {
            return "automatic";
        }
        return group.replicas().stream().anyMatch(ReplicaGroups.Replica::up) ? "manual" : null;
    }

    private void printControllers(List<ControllerAdmin.Voter> voters) {
        if (voters.isEmpty()) {
            return;
        }
        Table table = new Table("CONTROLLER", "ROLE", "BUILD", "PROBLEM");
        for (ControllerAdmin.Voter voter : voters) {
            String role = switch (voter.role()) {
                case LEADER -> "leader";
                case FOLLOWER -> "follower";
                case NO_LEADER -> "NO-LEADER";
                case FAILED -> "FAILED";
            };
            table.row(voter.address(), role, describe(voter.build()), voter.problem());
        }
        output().line("");
        output().table(table);
    }
}
