package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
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

    @Option(names = "--rounds", description = "measurements after each warm-up")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "seconds before it")
    private int warmUp = 10;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    private final Figures figures = new Figures();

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
                DeferredWorkloads workloads = new DeferredWorkloads(broker, figures, warmUp, rounds, seconds);
                if (works.contains(Workload.FILTER)) {
                    workloads.filter();
                }
                if (works.contains(Workload.TIMERS)) {
                    workloads.timers(pending);
                }
                // Last, because Apache RocketMQ's transaction check would run during the other workloads.
                if (works.contains(Workload.TRANSACTIONS)) {
                    workloads.transactions();
                }
            }
        }
        if (works.contains(Workload.RESTART)) {
            restarts();
        }
        System.out.println(figures.table());
        return 0;
    }

    /** Pharos alone, on its default heap. */
    private void restarts() throws IOException {
        try (Broker broker = start(Server.Kind.PHAROS, List.of())) {
            DeferredWorkloads workloads = new DeferredWorkloads(broker, figures, warmUp, rounds, seconds);
            int sent = 0;
            for (int count : List.of(pending, 10 * pending)) {
                try (BlockingConnection producer = new BlockingConnection(broker.port())) {
                    workloads.addFarTimers(producer, count - sent);
                }
                sent = count;
                Server.pause(SETTLE);
                workloads.restart(count);
            }
        }
    }

    private Broker start(Server.Kind kind, List<String> jvmOptions) throws IOException {
        Server.Launcher launcher = new Server.Launcher(
                jvmOptions, root.resolve("bench/target/original.classpath"), root.resolve("pharos"));
        return Broker.start(kind, launcher, false, Map.of("enablePropertyFilter", "true"));
    }
}
