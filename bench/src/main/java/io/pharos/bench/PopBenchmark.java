package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The entry point of {@code bench/pop}. */
@CommandLine.Command(
        name = "bench/pop",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures pop and gRPC beside Apache RocketMQ and its proxy, and prints a table.")
public final class PopBenchmark implements Callable<Integer> {
    private static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-Xmx2g");
    private static final int STARTS = 5;

    enum Work {
        POP,
        GRPC,
        LITE,
        LITE_NAMES,
        UNACKNOWLEDGED,
        START
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private Set<Work> works = EnumSet.complementOf(EnumSet.of(Work.LITE));

    @Option(names = "--servers", split = ",", description = "original,pharos in the order of their turns")
    private List<Server.Kind> servers = List.of(Server.Kind.ORIGINAL, Server.Kind.PHAROS);

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "seconds before it; three times as many for gRPC")
    private int warmUp = 12;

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

    private final Map<String, Map<Server.Kind, Double>> figures = new TreeMap<>();

    /** Exits 0 when every message arrived. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new PopBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        for (Server.Kind kind : servers) {
            if (works.contains(Work.POP) || works.contains(Work.GRPC)) {
                compare(kind);
            }
            if (works.contains(Work.LITE)) {
                compareLite(kind);
            }
        }
        for (int count : works.contains(Work.LITE_NAMES) ? List.of(activeNames, names) : List.<Integer>of()) {
            try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                record(Server.Kind.PHAROS, workloads.lite().manyNames(count, warmUp, seconds));
            }
        }
        if (works.contains(Work.UNACKNOWLEDGED)) {
            try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false);
                    PopWorkloads workloads = new PopWorkloads(broker)) {
                record(Server.Kind.PHAROS, workloads.unacknowledged(unacknowledged));
            }
        }
        if (works.contains(Work.START)) {
            starts();
        }
        System.out.println("| Figure | Apache | Pharos |\n|---|---:|---:|");
        figures.forEach((name, values) -> System.out.println("| " + name + " | "
                + text(values.get(Server.Kind.ORIGINAL)) + " | " + text(values.get(Server.Kind.PHAROS)) + " |"));
        return 0;
    }

    private void compare(Server.Kind kind) throws IOException {
        int grpcPort = Server.freePort();
        try (Server nameServer = Server.start(kind, launcher(List.of("-Xmx256m")));
                Broker broker = Broker.start(
                        kind,
                        launcher(JVM_OPTIONS),
                        false,
                        Map.of("namesrvAddr", "127.0.0.1:" + nameServer.port(), "grpcServerPort", "" + grpcPort));
                PopWorkloads workloads = new PopWorkloads(broker)) {
            // First, because Apache RocketMQ works on the acknowledgements of the other workload for a minute.
            if (works.contains(Work.GRPC)) {
                workloads.createTopic(GrpcWorkload.TOPIC);
                record(kind, grpc(broker, nameServer, grpcPort, 0));
            }
            if (works.contains(Work.POP)) {
                record(kind, workloads.popAndAck(warmUp, seconds));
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
                record(kind, grpc(broker, nameServer, grpcPort, activeNames));
            }
        }
    }

    private Map<String, Double> grpc(Broker broker, Server nameServer, int port, int liteTopics) throws IOException {
        if (broker.kind() == Server.Kind.PHAROS) {
            return new GrpcWorkload(port, List.of(broker.server().pid()), liteTopics).run(rate, 3 * warmUp, seconds);
        }
        Path home = Files.createTempDirectory("bench-");
        Path config = Files.writeString(
                home.resolve("proxy.json"), """
                {"rocketMQClusterName": "bench", "namesrvAddr": "127.0.0.1:%d", "grpcServerPort": %d,
                 "remotingListenPort": %d, "localServeAddr": "127.0.0.1", "enableTopicMessageTypeCheck": false}
                """.formatted(nameServer.port(), port, Server.freePort()));
        String classPath = Files.readString(root.resolve("interop/peers/proxy-5.5.0/target/classpath.txt"));
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-Duser.home=" + home, "-Drocketmq.home.dir=" + home, "-cp", classPath.trim()));
        command.addAll(List.of("org.apache.rocketmq.proxy.ProxyStartup", "-pm", "cluster", "-pc", config.toString()));
        Process proxy = startUntil("startup successfully", command, home);
        try {
            return new GrpcWorkload(port, List.of(broker.server().pid(), proxy.pid()), liteTopics)
                    .run(rate, 3 * warmUp, seconds);
        } finally {
            proxy.destroyForcibly().onExit().join();
            Server.deleteTree(home);
        }
    }

    /** Medians of starts with and without gRPC in turn. */
    private void starts() throws IOException {
        Map<String, List<Double>> millis = new TreeMap<>();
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
            millis.computeIfAbsent(
                            "standalone start, gRPC " + (port < 0 ? "off" : "on") + ": ms", name -> new ArrayList<>())
                    .add((System.nanoTime() - began) / 1e6);
            if (port > 0) {
                GrpcWorkload.awaitResponse(port);
                millis.computeIfAbsent("standalone start to first gRPC response: ms", name -> new ArrayList<>())
                        .add((System.nanoTime() - began) / 1e6);
            }
            standalone.destroyForcibly().onExit().join();
            Server.deleteTree(home);
        }
        millis.forEach((name, all) -> record(
                Server.Kind.PHAROS, Map.of(name, all.stream().sorted().toList().get(STARTS / 2))));
    }

    private static Process startUntil(String text, List<String> command, Path home) throws IOException {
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
        return new Server.Launcher(jvmOptions, root.resolve("bench/target/original.classpath"), root.resolve("pharos"));
    }

    private void record(Server.Kind kind, Map<String, Double> values) {
        values.forEach((name, value) ->
                figures.computeIfAbsent(name, first -> new TreeMap<>()).put(kind, value));
    }

    private static String text(@Nullable Double value) {
        return value == null ? "-" : String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
    }
}
