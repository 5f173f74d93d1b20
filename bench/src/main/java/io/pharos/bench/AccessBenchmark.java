package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Measures access control beside Apache RocketMQ, and the isolation that quotas give. */
@CommandLine.Command(
        name = "bench/access",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures access control beside Apache RocketMQ, and quotas, and prints a table.")
public final class AccessBenchmark implements Callable<Integer> {
    private static final List<String> APACHE_JVM = List.of("-Xms256m", "-Xmx2g");
    private static final int FEW_USERS = 10;
    private static final int FLOOD_FACTOR = 10;

    enum Workload {
        UNSIGNED,
        SIGNED,
        USERS,
        FLOOD
    }

    @Option(names = "--works", split = ",", description = "what to run; users and flood run on Pharos only")
    private Set<Workload> works = Set.of(Workload.values());

    @Option(names = "--servers", split = ",", description = "original,pharos in the order of their turns")
    private List<Server.Kind> servers = List.of(Server.Kind.ORIGINAL, Server.Kind.PHAROS);

    @Option(names = "--rounds", description = "measurements after each warm-up")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 6;

    @Option(names = "--warm-up", description = "seconds before it; three times as many for Apache RocketMQ")
    private int warmUp = 6;

    @Option(names = "--users", description = "the large number of users, each with ten entries")
    private int manyUsers = 10_000;

    @Option(names = "--quota", description = "messages per second of the team that floods")
    private int quota = 2_000;

    @Option(
            names = "--baseline",
            description = "the start script of an earlier build, whose unsigned sends are measured too")
    private @Nullable Path baseline;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    private final Figures figures = new Figures();

    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new AccessBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        Path pharos = root.resolve("pharos");
        for (Server.Kind kind : servers) {
            if (works.contains(Workload.UNSIGNED)) {
                unsigned(kind, pharos, "Access control off");
            }
            boolean many = kind == Server.Kind.PHAROS && works.contains(Workload.USERS);
            if (works.contains(Workload.SIGNED) || many) {
                signed(kind, pharos, many);
            }
        }
        if (baseline != null) {
            unsigned(Server.Kind.PHAROS, baseline, "Earlier build, unsigned");
        }
        if (works.contains(Workload.FLOOD)) {
            flood(pharos);
        }
        System.out.println(figures.table());
        return 0;
    }

    private void unsigned(Server.Kind kind, Path pharos, String name) throws IOException {
        try (Broker broker = start(kind, pharos, Map.of());
                AccessWorkloads workloads = new AccessWorkloads(broker)) {
            send(kind, workloads, name);
        }
    }

    private void signed(Server.Kind kind, Path pharos, boolean many) throws IOException {
        try (Broker broker = start(kind, pharos, AccessWorkloads.SECURED);
                AccessWorkloads workloads = new AccessWorkloads(broker)) {
            workloads.addUsersUpTo(FEW_USERS);
            send(kind, workloads, "Signed and authorized, " + FEW_USERS + " users");
            if (many) {
                workloads.addUsersUpTo(manyUsers);
                send(kind, workloads, "Signed and authorized, " + manyUsers + " users in turn");
            }
        }
    }

    private void send(Server.Kind kind, AccessWorkloads workloads, String name) throws IOException {
        Duration warming = Duration.ofSeconds(kind == Server.Kind.ORIGINAL ? 3L * warmUp : warmUp);
        for (AccessWorkloads.Rate rate : workloads.send(warming, rounds, Duration.ofSeconds(seconds))) {
            figures.add(kind, name + ": messages/s", rate.perSecond());
            figures.add(kind, name + ": server CPU, us per message", rate.cpuMicros());
        }
    }

    private void flood(Path pharos) throws IOException {
        Server.Kind kind = Server.Kind.PHAROS;
        try (Broker broker = start(kind, pharos, AccessWorkloads.SECURED);
                AccessWorkloads workloads = new AccessWorkloads(broker)) {
            workloads.addUsersUpTo(FEW_USERS);
            Duration warming = Duration.ofSeconds(warmUp);
            // Compiles the paths of all three measurements before the first.
            var unused = workloads.neighbors(quota, FLOOD_FACTOR * quota, warming, warming);
            for (int round = 0; round < rounds; round++) {
                for (int factor : List.of(0, 1, FLOOD_FACTOR)) {
                    var result = workloads.neighbors(
                            quota, factor * quota, warming.dividedBy(2).plusSeconds(1), Duration.ofSeconds(seconds));
                    String name = "One team offers " + factor + " x its quota of " + quota + ": ";
                    figures.add(kind, name + "accepted messages/s", result.acceptedPerSecond());
                    figures.add(kind, name + "the other team's p99, ms", result.otherP99Millis());
                }
            }
        }
    }

    /** Pharos has its default heap. */
    private Broker start(Server.Kind kind, Path pharos, Map<String, String> settings) throws IOException {
        List<String> options = kind == Server.Kind.ORIGINAL ? APACHE_JVM : List.of();
        return Broker.start(
                kind,
                new Server.Launcher(options, root.resolve("bench/target/original.classpath"), pharos),
                false,
                settings);
    }
}
