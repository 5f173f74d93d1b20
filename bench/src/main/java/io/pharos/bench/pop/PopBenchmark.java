package io.pharos.bench.pop;

import com.google.common.io.Closer;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures pop over remoting and over gRPC, which Apache RocketMQ serves with its proxy. */
@Command(
        name = "pop",
        description = "Pop, gRPC and lite topics, beside Apache RocketMQ. gRPC warms up 4 to 6 times as long.")
public final class PopBenchmark extends Benchmark {
    private static final int STARTS = 5;

    @Option(names = "--rate", description = "gRPC messages per second")
    private int rate = 1_000;

    @Option(names = "--unacknowledged", description = "messages that one group holds")
    private int unacknowledged = 1_000_000;

    @Option(names = "--active-names", description = "lite topics that gRPC clients use")
    private int activeNames = 10_000;

    @Option(names = "--names", description = "lite topics of the large broker")
    private int names = 1_000_000;

    private record Standalone(String label, boolean servesGrpc) implements Subject {}

    public PopBenchmark() {
        super(12, "pop", "grpc_saturated", "lite", "lite_names", "unacknowledged", "start");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        switch (workload) {
            case "grpc_saturated" -> compareGrpc(runner, opened);
            case "pop" -> {
                for (Server.Kind kind : servers()) {
                    comparePop(runner, kind);
                }
            }
            case "lite" -> {
                for (Server.Kind kind : servers()) {
                    compareLite(runner, kind);
                }
            }
            case "lite_names" -> {
                for (int count : List.of(activeNames, names)) {
                    try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false);
                            PopWorkloads workloads = new PopWorkloads(broker)) {
                        workloads.lite().manyNames(count, runner, WarmUp.seconds(warmUp));
                    }
                }
            }
            case "unacknowledged" -> {
                Broker broker = opened.register(Broker.start(Server.Kind.PHAROS, launcher(List.of()), false));
                PopWorkloads workloads = opened.register(new PopWorkloads(broker));
                runner.record(workload, broker, workloads.unacknowledged(unacknowledged));
            }
            default -> {
                List<Standalone> both = List.of(new Standalone("Pharos", true), new Standalone("Without gRPC", false));
                runner.withRounds(STARTS).compare(workload, both, WarmUp.NONE, (standalone, turn) -> start(standalone));
            }
        }
    }

    /** Each system is suspended while the other one has its turn. */
    private void compareGrpc(Runner runner, Closer opened) throws IOException {
        List<GrpcCluster> clusters = new ArrayList<>();
        for (Server.Kind kind : servers()) {
            clusters.add(opened.register(new GrpcCluster(kind, root, this::launcher)));
        }
        Map<GrpcCluster, GrpcWorkload> loads = new HashMap<>();
        runner.compare("grpc_saturated", clusters, WarmUp.seconds(warmUp), (cluster, turn) -> {
            GrpcWorkload load = loads.get(cluster);
            if (load == null) {
                load = opened.register(new GrpcWorkload(cluster.grpcPort(), cluster.serverPids(), 0, true));
                loads.put(cluster, load);
                load.start();
            }
            if (turn.isWarmUp()) {
                load.saturateFor(grpcWarmUp(cluster.kind()));
                return Map.of();
            }
            return load.saturated(turn.seconds());
        });
    }

    /** Apache RocketMQ has more code to compile. It drops its clients if it is suspended for two minutes. */
    private int grpcWarmUp(Server.Kind kind) {
        return (kind == Server.Kind.APACHE ? 6 : 4) * warmUp;
    }

    private void comparePop(Runner runner, Server.Kind kind) throws IOException {
        try (Server nameServer = Server.start(kind, launcher(List.of("-Xmx256m")));
                Broker broker = Broker.start(
                        kind,
                        launcher(Server.COMPARED_HEAP),
                        false,
                        Map.of(
                                "namesrvAddr",
                                "127.0.0.1:" + nameServer.port(),
                                "grpcServerPort",
                                "" + Machine.freePort()));
                PopWorkloads workloads = new PopWorkloads(broker)) {
            workloads.storeBacklog();
            runner.measure("pop", kind, WarmUp.seconds(warmUp), turn -> workloads.popAndAck(turn.seconds()));
        }
    }

    private void compareLite(Runner runner, Server.Kind kind) throws IOException {
        int grpcPort = Machine.freePort();
        Map<String, String> settings =
                new HashMap<>(kind == Server.Kind.APACHE ? LiteWorkloads.APACHE_SETTINGS : Map.of());
        try (Server nameServer = Server.start(kind, launcher(List.of("-Xmx256m")))) {
            settings.putAll(Map.of("namesrvAddr", "127.0.0.1:" + nameServer.port(), "grpcServerPort", "" + grpcPort));
            try (Broker broker = Broker.start(kind, launcher(Server.COMPARED_HEAP), false, settings);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                workloads.lite().create(false);
                long pid = broker.server().pid();
                if (kind == Server.Kind.PHAROS) {
                    measureLite(runner, kind, grpcPort, List.of(pid));
                    return;
                }
                ApacheProxy.Plan plan = new ApacheProxy.Plan(
                        root, ApacheProxy.Mode.CLUSTER, nameServer.port(), grpcPort, broker.port(), false);
                try (ApacheProxy proxy = new ApacheProxy(plan, Server.COMPARED_HEAP)) {
                    measureLite(runner, kind, grpcPort, List.of(pid, proxy.pid()));
                }
            }
        }
    }

    private void measureLite(Runner runner, Server.Kind kind, int grpcPort, List<Long> serverPids) throws IOException {
        try (GrpcWorkload load = new GrpcWorkload(grpcPort, serverPids, activeNames, false)) {
            load.start();
            runner.measure("lite, saturated", kind, WarmUp.seconds(grpcWarmUp(kind)), turn -> {
                if (turn.isWarmUp()) {
                    load.warmUp(turn.seconds(), rate);
                    return Map.of();
                }
                return load.saturated(turn.seconds());
            });
            runner.measure("lite at " + rate + "/s", kind, WarmUp.NONE, turn -> load.atRate(rate, turn.seconds()));
        }
    }

    private Map<String, Double> start(Standalone standalone) throws IOException {
        Path home = Files.createTempDirectory("bench-");
        int port = standalone.servesGrpc ? Machine.freePort() : -1;
        List<String> command = List.of(
                pharos().toString(),
                "standalone",
                "--data",
                home.toString(),
                "--port",
                "" + Machine.freePort(),
                "--broker-port",
                "" + Machine.freePort(),
                "--set",
                "grpcServerPort=" + port);
        long began = System.nanoTime();
        Process process = Processes.startUntil("Ctrl-C stops.", command, home.resolve("out.log"));
        try {
            Map<String, Double> figures = new HashMap<>(Map.of("ready ms", (System.nanoTime() - began) / 1e6));
            if (standalone.servesGrpc) {
                GrpcWorkload.awaitResponse(port);
                figures.put("first gRPC response ms", (System.nanoTime() - began) / 1e6);
            }
            return figures;
        } finally {
            Processes.kill(process);
            Machine.deleteTree(home);
        }
    }
}
