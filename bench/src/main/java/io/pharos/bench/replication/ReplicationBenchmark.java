package io.pharos.bench.replication;

import com.google.common.io.Closer;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Sends;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.BrokerGroup;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures one broker group after the other. Pharos runs on its default heap. */
@Command(
        name = "replication",
        description = "Replication and failover beside Apache RocketMQ, and two regions of Pharos.")
public final class ReplicationBenchmark extends Benchmark {
    @Option(names = "--region-rate", description = "MiB/s at which the lag of standbys is measured")
    private int regionRate = 50;

    public ReplicationBenchmark() {
        super(15, "two_copies", "three_copies", "failover", "new_master", "regions");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("regions")) {
            opened.register(new RegionWorkloads(launcher(List.of()), runner)).run(warmUp, regionRate);
            return;
        }
        // Apache RocketMQ's controller uses reflection on java.lang.
        List<String> apache = List.of("-Xms256m", "-Xmx2g", "--add-opens=java.base/java.lang=ALL-UNNAMED");
        boolean controlled = !workload.equals("two_copies");
        for (Server.Kind kind : servers()) {
            Server.Launcher launcher = launcher(kind == Server.Kind.PHAROS ? List.of() : apache);
            try (BrokerGroup group = new BrokerGroup(kind, launcher, controlled)) {
                Broker master = controlled ? elect(group) : assignRoles(group);
                group.prepare(master);
                if (workload.equals("failover")) {
                    failovers(runner, kind, group);
                } else {
                    sends(workload, runner, master);
                }
                if (workload.equals("new_master")) {
                    master.server().kill();
                    firstSeconds(runner, group);
                } else if (workload.equals("three_copies")) {
                    idleControllers(runner, kind, group);
                }
            }
        }
    }

    private static Broker assignRoles(BrokerGroup group) throws IOException {
        Broker master = group.add(Map.of("brokerRole", "SYNC_MASTER", "totalReplicas", "2", "inSyncReplicas", "2"));
        group.add(Map.of("brokerRole", "SLAVE", "brokerId", "1"));
        return master;
    }

    private static Broker elect(BrokerGroup group) throws IOException {
        for (int replica = 0; replica < 3; replica++) {
            group.add(Map.of());
        }
        return group.awaitMaster();
    }

    private void sends(String workload, Runner runner, Broker master) throws IOException {
        try (Generator generator = new Generator(master.port(), 16)) {
            runner.measure(workload, master, WarmUp.seconds(warmUp), turn -> {
                Sends sends = new Sends(BrokerGroup.TOPIC, BrokerGroup.QUEUES, 1);
                Broker.Cost cost = master.measure(() -> generator.keepInFlight(8, turn.time(), sends));
                return cost.run().figures("message", sends.stored(), cost.spent());
            });
        }
    }

    /** There is one round, because only a replica that has never been the master has not compiled that code. */
    private static void firstSeconds(Runner runner, BrokerGroup group) throws IOException {
        Broker master = group.awaitMaster(2);
        group.prepare(master);
        try (Generator generator = new Generator(master.port(), 16)) {
            runner.withRounds(1).measure("after the election", master, WarmUp.NONE, turn -> {
                Map<String, Double> rates = new HashMap<>();
                for (int second = 1; second <= 10; second++) {
                    Sends sends = new Sends(BrokerGroup.TOPIC, BrokerGroup.QUEUES, 1);
                    var unused = generator.keepInFlight(8, Duration.ofSeconds(1), sends);
                    rates.put("messages in second " + second, (double) sends.stored());
                }
                return rates;
            });
        }
    }

    /** Each round measures another name server. */
    private static void idleControllers(Runner runner, Server.Kind kind, BrokerGroup group) throws IOException {
        runner.withRounds(group.nameServers.size()).measure("idle controllers", kind, WarmUp.NONE, turn -> {
            long pid = group.nameServers.get(turn.index()).pid();
            ProcessCost before = ProcessCost.of(pid);
            long start = System.nanoTime();
            Machine.pause(turn.time().multipliedBy(2));
            long spent = ProcessCost.of(pid).since(before).workNanos();
            return Map.of("% of a core", spent * 100.0 / (System.nanoTime() - start));
        });
    }

    private void failovers(Runner runner, Server.Kind kind, BrokerGroup group) throws IOException {
        try (OutageProbe probe = OutageProbe.ofPharosClient(group.addresses())) {
            probe.awaitSending();
            runner.measure("failover", kind, WarmUp.seconds(warmUp), turn -> {
                if (turn.isWarmUp()) {
                    Machine.pause(turn.time());
                    return Map.of();
                }
                return Map.of(
                        "kill to the next send, ms",
                        fail(group, false, probe),
                        "freeze to the next send, ms",
                        fail(group, true, probe));
            });
        }
    }

    /** Kills or freezes the master, measures the probe's outage, and brings the broker back. */
    private static double fail(BrokerGroup group, boolean freeze, OutageProbe probe) throws IOException {
        Broker master = group.awaitMaster();
        Machine.pause(Duration.ofSeconds(1));
        long start = System.nanoTime();
        if (freeze) {
            master.server().freeze(true);
        } else {
            master.server().kill();
        }
        probe.faultInjected();
        double outage = probe.awaitRecovery(start);
        if (freeze) {
            master.server().freeze(false);
        } else {
            master.crash(Server.StartupProbe.ANY);
        }
        return outage;
    }
}
