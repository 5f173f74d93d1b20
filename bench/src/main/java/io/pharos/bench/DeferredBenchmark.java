package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code bench/deferred}. */
@Command(
        name = "bench/deferred",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Measures timed messages, transactions and SQL filters beside Apache RocketMQ, and prints a table.")
public final class DeferredBenchmark implements Callable<Integer> {
    /** Lets the broker write its checkpoint and snapshots, so that a restart measures the timers and not the log. */
    private static final Duration SETTLE = Duration.ofSeconds(25);

    enum Workload {
        TRANSACTIONS,
        FILTER,
        TIMERS,
        RESTART
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private Set<Workload> works = Set.of(Workload.values());

    @Option(names = "--servers", split = ",", description = "original,pharos in the order of their turns")
    private List<Server.Kind> servers = List.of(Server.Kind.ORIGINAL, Server.Kind.PHAROS);

    @Option(names = "--pending", description = "pending timers; restart also measures ten times as many")
    private int pending = 1_000_000;

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "seconds before it")
    private int warmUp = 10;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    private final Map<String, Map<Server.Kind, Double>> figures = new TreeMap<>();

    /** Exits 0 when every message arrived. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new DeferredBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        for (Server.Kind kind : works.equals(Set.of(Workload.RESTART)) ? List.<Server.Kind>of() : servers) {
            try (Broker broker = start(kind, List.of("-Xms256m", "-Xmx2g"))) {
                DeferredWorkloads workloads = new DeferredWorkloads(broker, warmUp, seconds);
                record(kind, works.contains(Workload.FILTER) ? workloads.filter() : Map.of());
                record(kind, works.contains(Workload.TIMERS) ? workloads.timers(pending) : Map.of());
                // Last, because Apache RocketMQ's transaction check would run during the other workloads.
                record(kind, works.contains(Workload.TRANSACTIONS) ? workloads.transactions() : Map.of());
            }
        }
        if (works.contains(Workload.RESTART)) {
            restarts();
        }
        System.out.println("| Figure | Apache | Pharos |\n|---|---:|---:|");
        figures.forEach((name, values) -> System.out.println("| " + name + " | "
                + text(values.get(Server.Kind.ORIGINAL)) + " | " + text(values.get(Server.Kind.PHAROS)) + " |"));
        return 0;
    }

    /** Pharos alone, on its default heap. */
    private void restarts() throws IOException {
        try (Broker broker = start(Server.Kind.PHAROS, List.of())) {
            DeferredWorkloads workloads = new DeferredWorkloads(broker, warmUp, seconds);
            int sent = 0;
            for (int count : List.of(pending, 10 * pending)) {
                try (BlockingConnection producer = new BlockingConnection(broker.port())) {
                    workloads.addFarTimers(producer, count - sent);
                }
                sent = count;
                Server.pause(SETTLE);
                double millis = workloads.restartMillis(count);
                record(
                        Server.Kind.PHAROS,
                        Map.of(
                                "restart with " + count + " pending: ms",
                                millis,
                                "restart with " + count + " pending: CPU ms",
                                broker.server().startCpuNanos() / 1e6));
            }
        }
    }

    private Broker start(Server.Kind kind, List<String> jvmOptions) throws IOException {
        Server.Launcher launcher = new Server.Launcher(
                jvmOptions, root.resolve("bench/target/original.classpath"), root.resolve("pharos"));
        return Broker.start(kind, launcher, false, Map.of("enablePropertyFilter", "true"));
    }

    private void record(Server.Kind kind, Map<String, Double> values) {
        values.forEach((name, value) ->
                figures.computeIfAbsent(name, first -> new TreeMap<>()).put(kind, value));
    }

    private static String text(@Nullable Double value) {
        return value == null ? "-" : String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
    }
}
