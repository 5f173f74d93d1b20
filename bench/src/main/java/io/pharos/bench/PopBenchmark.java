package io.pharos.bench;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The entry point of {@code bench/pop}. */
@CommandLine.Command(
        name = "bench/pop",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures pop and gRPC beside Apache RocketMQ and its proxy, and prints a table.")
public final class PopBenchmark implements Callable<Integer> {
    static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-Xmx2g");
    private static final int STARTS = 5;

    enum Workload {
        POP,
        GRPC,
        GRPC_SATURATED,
        LITE,
        LITE_NAMES,
        UNACKNOWLEDGED,
        START
    }

    /** Where the systems are built, and how Apache RocketMQ serves gRPC. */
    record Setup(Path root, ApacheProxy.Mode proxyMode) {
        Server.Launcher launcher(List<String> jvmOptions) {
            return new Server.Launcher(
                    jvmOptions, root.resolve("bench/target/original.classpath"), root.resolve("pharos"));
        }
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private Set<Workload> works = EnumSet.complementOf(EnumSet.of(Workload.LITE));

    @Option(names = "--servers", split = ",", description = "original,pharos in the order of their turns")
    private List<Server.Kind> servers = List.of(Server.Kind.ORIGINAL, Server.Kind.PHAROS);

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 10;

    @Option(
            names = "--warm-up",
            description = "seconds before it; for gRPC four times as many, and six times for Apache RocketMQ")
    private int warmUp = 12;

    @Option(names = "--rounds", description = "of pop, grpc and grpc_saturated")
    private int rounds = 3;

    @Option(
            names = "--proxy-mode",
            description = "of Apache RocketMQ in grpc: local or cluster; grpc_saturated always uses local")
    private ApacheProxy.Mode proxyMode = ApacheProxy.Mode.LOCAL;

    @Option(names = "--rate", description = "gRPC messages per second")
    private int rate = 1_000;

    @Option(names = "--unacknowledged", description = "messages that one group holds")
    private int unacknowledged = 1_000_000;

    @Option(names = "--active-names", description = "lite topics that gRPC clients use")
    private int activeNames = 10_000;

    @Option(names = "--names", description = "lite topics of the large broker")
    private int names = 1_000_000;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    private final Figures figures = new Figures();

    /** Exits 0 when every message arrived. */
    public static void main(String[] arguments) {
        // Otherwise protobuf formats a warning for each message that the generator parses.
        System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new PopBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (works.contains(Workload.GRPC)) {
            compareGrpc(false);
        }
        if (works.contains(Workload.GRPC_SATURATED)) {
            compareGrpc(true);
        }
        for (Server.Kind kind : servers) {
            if (works.contains(Workload.POP)) {
                comparePop(kind);
            }
            if (works.contains(Workload.LITE)) {
                compareLite(kind);
            }
        }
        for (int count : works.contains(Workload.LITE_NAMES) ? List.of(activeNames, names) : List.<Integer>of()) {
            try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                figures.add(Server.Kind.PHAROS, workloads.lite().manyNames(count, warmUp, seconds));
            }
        }
        if (works.contains(Workload.UNACKNOWLEDGED)) {
            try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                figures.add(Server.Kind.PHAROS, workloads.unacknowledged(unacknowledged));
            }
        }
        if (works.contains(Workload.START)) {
            starts();
        }
        System.out.println(figures.table());
        return 0;
    }

    /** Each system starts and warms up once, and is suspended while the other one has its turn. */
    private void compareGrpc(boolean saturated) throws IOException {
        record Contender(Server.Kind kind, GrpcCluster cluster, GrpcWorkload workload) {}
        String label = saturated ? "gRPC saturated, TLS and signatures: " : "gRPC at " + rate + "/s: ";
        Setup setup = new Setup(root, saturated ? ApacheProxy.Mode.LOCAL : proxyMode);
        try (Closer closer = Closer.create()) {
            List<Contender> contenders = new ArrayList<>();
            for (Server.Kind kind : servers) {
                GrpcCluster cluster = closer.register(new GrpcCluster(kind, setup, saturated));
                GrpcWorkload workload =
                        closer.register(new GrpcWorkload(cluster.grpcPort(), cluster.serverPids(), 0, saturated));
                workload.start();
                if (saturated) {
                    workload.warmUp(grpcWarmUp(kind));
                } else {
                    workload.warmUp(grpcWarmUp(kind), rate);
                }
                cluster.suspend();
                contenders.add(new Contender(kind, cluster, workload));
            }
            for (int round = 1; round <= rounds; round++) {
                for (Contender next : contenders) {
                    next.cluster.resume();
                    Map<String, Double> values =
                            saturated ? next.workload.saturated(seconds) : next.workload.atRate(rate, seconds);
                    next.cluster.suspend();
                    record(next.kind, label, values);
                    System.err.println(label + next.kind + ", round " + round + ": "
                            + new TreeMap<>(Maps.transformValues(values, Figures::number)));
                }
            }
        }
    }

    /** Apache RocketMQ has more code to compile. It drops its clients if it is suspended for two minutes. */
    private int grpcWarmUp(Server.Kind kind) {
        return (kind == Server.Kind.ORIGINAL ? 6 : 4) * warmUp;
    }

    private void comparePop(Server.Kind kind) throws IOException {
        try (Server nameServer = Server.start(kind, launcher(List.of("-Xmx256m")));
                Broker broker = Broker.start(
                        kind,
                        launcher(JVM_OPTIONS),
                        false,
                        Map.of(
                                "namesrvAddr",
                                "127.0.0.1:" + nameServer.port(),
                                "grpcServerPort",
                                "" + Server.freePort()));
                PopWorkloads workloads = new PopWorkloads(broker)) {
            workloads.warmUp(warmUp);
            for (int round = 0; round < rounds; round++) {
                figures.add(kind, workloads.popAndAck(seconds));
            }
        }
    }

    private void compareLite(Server.Kind kind) throws IOException {
        int grpcPort = Server.freePort();
        Map<String, String> settings =
                new HashMap<>(kind == Server.Kind.ORIGINAL ? LiteWorkloads.APACHE_SETTINGS : Map.of());
        try (Server nameServer = Server.start(kind, launcher(List.of("-Xmx256m")))) {
            settings.putAll(Map.of("namesrvAddr", "127.0.0.1:" + nameServer.port(), "grpcServerPort", "" + grpcPort));
            try (Broker broker = Broker.start(kind, launcher(JVM_OPTIONS), false, settings);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                workloads.lite().create(false);
                long pid = broker.server().pid();
                if (kind == Server.Kind.PHAROS) {
                    measureLite(kind, grpcPort, List.of(pid));
                    return;
                }
                ApacheProxy.Plan plan = new ApacheProxy.Plan(
                        root, ApacheProxy.Mode.CLUSTER, nameServer.port(), grpcPort, broker.port(), false);
                try (ApacheProxy proxy = new ApacheProxy(plan, JVM_OPTIONS)) {
                    measureLite(kind, grpcPort, List.of(pid, proxy.pid()));
                }
            }
        }
    }

    private void measureLite(Server.Kind kind, int grpcPort, List<Long> serverPids) throws IOException {
        String label = "gRPC, " + activeNames + " lite topics";
        try (GrpcWorkload workload = new GrpcWorkload(grpcPort, serverPids, activeNames, false)) {
            workload.start();
            workload.warmUp(grpcWarmUp(kind), rate);
            record(kind, label + ", saturated: ", workload.saturated(seconds));
            record(kind, label + " at " + rate + "/s: ", workload.atRate(rate, seconds));
        }
    }

    /** Starts with and without gRPC in turn. */
    private void starts() throws IOException {
        for (int i = 0; i < 2 * STARTS; i++) {
            Path home = Files.createTempDirectory("bench-");
            int port = i % 2 == 0 ? Server.freePort() : -1;
            List<String> command = List.of(
                    root.resolve("pharos").toString(),
                    "standalone",
                    "--data",
                    home.toString(),
                    "--port",
                    "" + Server.freePort(),
                    "--broker-port",
                    "" + Server.freePort(),
                    "--set",
                    "grpcServerPort=" + port);
            long began = System.nanoTime();
            Process standalone = startUntil("Ctrl-C stops.", command, home);
            figures.add(
                    Server.Kind.PHAROS,
                    "standalone start, gRPC " + (port < 0 ? "off" : "on") + ": ms",
                    (System.nanoTime() - began) / 1e6);
            if (port > 0) {
                GrpcWorkload.awaitResponse(port);
                figures.add(
                        Server.Kind.PHAROS,
                        "standalone start to first gRPC response: ms",
                        (System.nanoTime() - began) / 1e6);
            }
            standalone.destroyForcibly().onExit().join();
            Server.deleteTree(home);
        }
    }

    static Process startUntil(String text, List<String> command, Path home) throws IOException {
        Path log = home.resolve("out.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("ROCKETMQ_HOME", home.toString());
        Process process = builder.start();
        while (!Files.readString(log).contains(text)) {
            if (!process.isAlive()) {
                throw new IOException(command.get(0) + " did not start:\n" + Files.readString(log));
            }
            Server.pause(Duration.ofMillis(5));
        }
        return process;
    }

    private Server.Launcher launcher(List<String> jvmOptions) {
        return new Setup(root, proxyMode).launcher(jvmOptions);
    }

    private void record(Server.Kind kind, String label, Map<String, Double> values) {
        values.forEach((name, value) -> figures.add(kind, label + name, value));
    }
}
