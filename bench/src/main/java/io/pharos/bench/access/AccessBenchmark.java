package io.pharos.bench.access;

import com.google.common.io.Closer;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.Turn;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures access control, and the isolation that quotas give. Pharos has its default heap. */
@Command(
        name = "access",
        description = "Signed sends beside Apache RocketMQ, which warms up three times as long, and quotas.")
public final class AccessBenchmark extends Benchmark {
    private static final int FEW_USERS = 10;
    private static final int FLOOD_FACTOR = 10;

    @Option(names = "--users", description = "the large number of users, each with ten entries")
    private int manyUsers = 10_000;

    @Option(names = "--quota", description = "messages per second of the team that floods")
    private int quota = 2_000;

    public AccessBenchmark() {
        super(6, "signed", "users", "flood");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        for (Server.Kind kind : workload.equals("signed") ? servers() : List.of(Server.Kind.PHAROS)) {
            boolean isApache = kind == Server.Kind.APACHE;
            Server.Launcher launcher = launcher(isApache ? Server.COMPARED_HEAP : List.of());
            try (Broker broker = Broker.start(kind, launcher, false, AccessWorkloads.SECURED);
                    AccessWorkloads workloads = new AccessWorkloads(broker)) {
                workloads.addUsersUpTo(workload.equals("users") ? manyUsers : FEW_USERS);
                if (workload.equals("flood")) {
                    runner.measure(workload, broker, WarmUp.seconds(warmUp), turn -> flood(workloads, turn));
                } else {
                    workloads.send(workload, runner, WarmUp.seconds(isApache ? 3 * warmUp : warmUp));
                }
            }
        }
    }

    private Map<String, Double> flood(AccessWorkloads workloads, Turn turn) throws IOException {
        Map<String, Double> figures = new HashMap<>();
        // A flood compiles the paths of all three measurements.
        for (int factor : turn.isWarmUp() ? List.of(FLOOD_FACTOR) : List.of(0, 1, FLOOD_FACTOR)) {
            var result = workloads.neighbors(quota, factor * quota, Duration.ofSeconds(warmUp / 2 + 1), turn.time());
            figures.put(factor + " x the quota: accepted messages/s", result.acceptedPerSecond());
            figures.put(factor + " x the quota: the other team's p99, ms", result.otherP99Millis());
        }
        return figures;
    }
}
