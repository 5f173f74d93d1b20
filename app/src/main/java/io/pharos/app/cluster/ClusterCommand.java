package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Report;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import io.pharos.protocol.internal.replication.Build;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code pharos cluster}. */
@Command(name = "cluster", description = "Shows the name servers, brokers, replicas and controllers.")
public final class ClusterCommand extends ClientCommand {
    /** The JSON output. */
    record Overview(List<ClusterSnapshot.NameServer> nameServers, List<Broker> brokers, Replication replication) {}

    record Replication(List<BrokerGroup> groups, List<ControllerAdmin.Voter> controllers) {}

    /** A group by its registered addresses. {@code stats} are the master's, and null if it did not respond. */
    record Broker(
            String cluster,
            String name,
            @Nullable String address,
            List<String> slaves,
            boolean fenced,
            Report.@Nullable Stats stats,
            Availability sends,
            Availability reads,
            @Nullable String behind) {}

    @Override
    protected boolean acceptsUnsupportedServers() {
        return true;
    }

    @Override
    protected int run() {
        ClusterSnapshot cluster = ClusterSnapshot.read(admin());
        Map<String, BrokerRef> refs =
                cluster.roster().brokers().stream().collect(Collectors.toMap(BrokerClient::name, BrokerClient::ref));
        // The table of replicas shows a slave that does not respond.
        List<Outcome> failures = new ArrayList<>(cluster.failures());
        failures.removeIf(failure ->
                refs.keySet().stream().anyMatch(name -> failure.target().startsWith(name + "/")));
        cluster.unsupportedServers()
                .forEach(server -> failures.add(new Outcome(server, false, Build.refusalOf(server))));
        List<Broker> brokers = new ArrayList<>();
        for (BrokerGroup group : cluster.members()) {
            BrokerRef ref =
                    refs.getOrDefault(group.name(), new BrokerRef(group.cluster(), group.name(), null, List.of()));
            if (group.hasRegisteredReplica()) {
                failures.addAll(AdminClient.attempt(ref, BrokerRef::address).failures());
            }
            if (group.sends().isFault()
                    && failures.stream().noneMatch(failure -> failure.target().equals(group.name()))) {
                failures.add(new Outcome(
                        group.name(), false, group.name() + " " + group.sends().reason()));
            }
            brokers.add(new Broker(
                    ref.cluster(),
                    ref.name(),
                    ref.master(),
                    ref.slaves(),
                    cluster.fences().stream().anyMatch(fence -> fence.isOn(ref.name(), null)),
                    group.replica(String.valueOf(ref.master()))
                            .map(Replica::stats)
                            .orElse(null),
                    group.sends(),
                    group.reads(),
                    group.behind()));
        }
        Overview overview = new Overview(
                cluster.nameServers(), brokers, new Replication(cluster.replicated(), cluster.controllers()));
        return output().report("cluster", new Partial<>(overview, failures), this::print);
    }

    private void print(Overview overview) {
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
        for (Broker broker : overview.brokers()) {
            Optional<Report.Stats> stats = Optional.ofNullable(broker.stats());
            brokers.row(
                    broker.cluster(),
                    broker.name(),
                    broker.address(),
                    stats.filter(own -> !broker.sends().isFault())
                            .map(own -> own.permission()
                                    + (broker.fenced() ? ",fenced" : "")
                                    + (broker.behind() == null ? "" : ",behind"))
                            .orElse("FAILED"),
                    stats.map(Report.Stats::version).orElse(null),
                    stats.map(own -> Times.format(own.uptimeSeconds())).orElse(null),
                    stats.map(Report.Stats::inPerSecond).orElse(null),
                    stats.map(Report.Stats::outPerSecond).orElse(null),
                    stats.map(Report.Stats::diskPercent).orElse(null),
                    broker.slaves(),
                    stats.map(own -> describe(own.build())).orElse(null),
                    stats.map(Report.Stats::featureLevel).orElse(null));
        }
        output().table(nameServers);
        output().line("");
        output().table(brokers);
        for (Broker broker : overview.brokers()) {
            if (broker.behind() != null) {
                output().line("Behind: " + broker.name() + ": " + broker.behind());
            }
            if (broker.sends().isFault()) {
                output().line((broker.reads().isFault() ? "Sends and reads fail: " : "Sends fail: ") + broker.name()
                        + " " + broker.sends().reason());
            }
        }
        printReplicas(overview.replication().groups());
        printControllers(overview.replication().controllers());
    }

    /** The version and the highest feature level that it supports, as one word. */
    private static @Nullable String describe(@Nullable Build build) {
        return build == null ? null : build.version() + "/" + build.featureLevel();
    }

    private void printReplicas(List<BrokerGroup> groups) {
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
        for (BrokerGroup group : groups) {
            for (Replica replica : group.replicas()) {
                LogSummary log = replica.log();
                replicas.row(
                        group.name(),
                        replica.id(),
                        switch (replica.state()) {
                            case UP, DENIED -> replica.role().name().toLowerCase(Locale.ROOT);
                            case UNREGISTERED -> "UNREGISTERED";
                            case UNREACHABLE, DOWN -> "DOWN";
                        },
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
                    group.master().map(master -> Long.toString(master.id())).orElse("NONE"),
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

    static @Nullable String problemOf(Replica replica) {
        LogSummary log = replica.log();
        String problem = replica.problem() == null ? replica.storeProblem() : replica.problem();
        return problem == null && log != null && log.corruptAt() != null
                ? "corrupt at offset " + log.corruptAt()
                : problem;
    }

    /** Null if no replica could say whether it has a controller. */
    private static @Nullable String failoverOf(BrokerGroup group) {
        if (!group.controllers().isEmpty()) {
            return "automatic";
        }
        return group.replicas().stream().anyMatch(Replica::up) ? "manual" : null;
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
