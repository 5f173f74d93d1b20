package io.pharos.bench.spring;

import com.google.common.io.Closer;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Both sides convert the same JSON with Jackson, and use default settings. */
@Command(
        name = "spring",
        description = "The Spring Boot starter beside the plain Java client. The warm-up is in rounds.")
public final class SpringBenchmark extends Benchmark {

    @Option(names = "--messages", description = "in one measurement")
    private int messages = 2_000_000;

    private record Side(String label, boolean isStarter) implements Subject {}

    public SpringBenchmark() {
        super(1, "orders");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(messages > 0, "--messages must be at least 1");
        PharosSystem servers = opened.register(new PharosSystem(pharos()));
        List<Side> sides = List.of(new Side("Plain client", false), new Side("Starter", true));
        runner.compare(workload, sides, WarmUp.rounds(warmUp, 0), (side, turn) -> {
            String topic = (side.isStarter ? "starter-" : "plain-") + turn.index();
            servers.createTopic(topic);
            SpringWorkloads workloads = new SpringWorkloads(servers.address(), topic, messages);
            Map<String, Double> figures = new HashMap<>();
            for (SpringWorkloads.Workload step : SpringWorkloads.Workload.values()) {
                SpringWorkloads.Result result =
                        side.isStarter ? workloads.withStarter(step) : workloads.withClient(step);
                String name = step.name().toLowerCase(Locale.ROOT);
                figures.put(name + ": messages/s", result.perSecond());
                figures.put(name + ": CPU of client, us", result.cpuMicros());
            }
            return figures;
        });
    }
}
