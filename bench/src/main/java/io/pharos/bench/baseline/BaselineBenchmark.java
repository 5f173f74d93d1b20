package io.pharos.bench.baseline;

import static java.util.Objects.requireNonNull;

import com.google.common.io.Closer;
import io.pharos.bench.client.EventStream;
import io.pharos.bench.client.ProduceLoad;
import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Many ordinary groups, sends of JSON events, sends with keys to a FIFO topic, and the first send after a restart. */
@Command(
        name = "baseline",
        description = "Ordinary groups, sends and a restart, beside an earlier build. The warm-up is in rounds.")
public final class BaselineBenchmark extends Benchmark {
    private static final String FIFO_TOPIC = "orders";
    private static final ProduceLoad KEYED = new ProduceLoad("produce", 100, 20_000, 1, 1, 10_000);
    private static final int KEYED_MESSAGES = 1_000_000;
    private static final String EVENTS_TOPIC = "events";
    private static final int EVENTS = 400_000;

    /** What the broker has stored when it restarts. */
    private static final int STORED_MESSAGES = 100_000;

    @Option(names = "--baseline", description = "the launcher of the earlier build")
    private @Nullable Path baseline;

    @Option(names = "--groups", description = "that consume at once")
    private int groups = 500;

    private record Build(String label, Path launcher, PharosSystem system) implements Subject {}

    public BaselineBenchmark() {
        super(4, "pull_groups", "pop_groups", "keyed_sends", "events", "first_send");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(groups > 0, "--groups must be at least 1");
        List<Build> builds = new ArrayList<>();
        if (baseline != null) {
            Path launcher = root.resolve(baseline);
            builds.add(new Build("Baseline", launcher, opened.register(new PharosSystem(launcher))));
        }
        builds.add(new Build("Pharos", pharos(), opened.register(new PharosSystem(pharos()))));
        WarmUp rounds = WarmUp.rounds(warmUp, runner.seconds());
        if (workload.equals("first_send")) {
            for (Build build : builds) {
                build.system.createTopic(EVENTS_TOPIC);
                ProduceLoad.LARGE.run(build.system, List.of(EVENTS_TOPIC), STORED_MESSAGES);
            }
            runner.compare(workload, builds, rounds, (build, turn) -> firstSend(build.system));
            return;
        }
        if (workload.equals("events")) {
            EventStream events = new EventStream();
            for (Build build : builds) {
                build.system.createTopic(EVENTS_TOPIC);
            }
            runner.compare(
                    workload, builds, rounds, (build, turn) -> events.produce(build.system, EVENTS_TOPIC, EVENTS));
            return;
        }
        if (workload.equals("keyed_sends")) {
            for (Build build : builds) {
                Processes.run(
                        build.launcher.toString(),
                        "topic",
                        "create",
                        FIFO_TOPIC,
                        "--queues",
                        "8",
                        "--attribute",
                        "message.type=FIFO",
                        "-n",
                        build.system.address());
            }
            runner.compare(
                    workload,
                    builds,
                    rounds,
                    (build, turn) -> KEYED.run(build.system, List.of(FIFO_TOPIC), KEYED_MESSAGES));
            return;
        }
        Map<Build, ManyGroups> loads = new HashMap<>();
        for (Build build : builds) {
            loads.put(build, opened.register(new ManyGroups(build.system, groups, workload.equals("pop_groups"))));
        }
        runner.compare(
                workload,
                builds,
                rounds,
                (build, turn) -> requireNonNull(loads.get(build)).run(turn.time()));
    }

    /** From the start of the broker's process. */
    private static Map<String, Double> firstSend(PharosSystem system) throws IOException {
        system.restartCold();
        long start = System.nanoTime();
        String response = system.broker().call(ClientFrames.send(EVENTS_TOPIC, 0));
        long nanos = system.broker().startNanos() + System.nanoTime() - start;
        if (!response.contains("\"code\":0")) {
            throw new IOException("the first send has failed: " + response);
        }
        // What the broker does after its start must not slow down the next subject.
        Machine.pause(Duration.ofSeconds(5));
        return Map.of("first send, ms", nanos / 1e6);
    }
}
