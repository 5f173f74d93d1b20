package io.pharos.bench.nameserver;

import com.google.common.io.Closer;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Server;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures name servers with the same heap in turns. */
@Command(name = "nameserver", description = "Route queries, heartbeats and registrations, beside Apache RocketMQ.")
public final class NameServerBenchmark extends Benchmark {

    @Option(names = "--brokers", description = "of the cluster")
    private int brokers = 32;

    @Option(names = "--topics", description = "on each broker")
    private int topics = 10_000;

    @Option(names = "--baseline", description = "the launcher of another Pharos build, which takes turns too")
    private @Nullable Path baseline;

    private record Build(String label, Server.Kind kind, Server.Launcher launcher) implements Subject {}

    public NameServerBenchmark() {
        super(6, "route-64x1", "heartbeat", "register-same-topics", "register-one-changed", "start");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("start")) {
            runner.compare(workload, builds(), WarmUp.NONE, (build, turn) -> {
                try (Server server = Server.start(build.kind, build.launcher)) {
                    return server.startFigures();
                }
            });
            return;
        }
        ClusterLayout layout = new ClusterLayout(brokers, topics);
        List<NameServerUnderTest> subjects = new ArrayList<>();
        for (Build build : builds()) {
            subjects.add(opened.register(
                    new NameServerUnderTest(build.label, Server.start(build.kind, build.launcher), layout)));
        }
        runner.compare(workload, subjects, WarmUp.seconds(warmUp), (server, turn) -> switch (workload) {
            case "route-64x1" -> server.query(64, 1, new Traffics.Routes(layout), turn.time());
            case "heartbeat" -> server.heartbeat(turn.time());
            case "register-same-topics" -> server.register(Traffics.Sequence.SAME_TOPICS, turn.time());
            default -> server.register(Traffics.Sequence.ONE_CHANGED, turn.time());
        });
    }

    private List<Build> builds() {
        List<Build> builds = new ArrayList<>();
        servers().forEach(kind -> builds.add(new Build(kind.label(), kind, launcher(Server.COMPARED_HEAP))));
        if (baseline != null) {
            builds.add(new Build(
                    "Baseline", Server.Kind.PHAROS, new Server.Launcher(Server.COMPARED_HEAP, Path.of(""), baseline)));
        }
        return builds;
    }
}
