package io.pharos.bench.steady;

import com.google.common.io.Closer;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.Turn;
import io.pharos.bench.runner.WarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The package's description has the method. */
@Command(name = "steady", description = "Latency and the highest sustained rate, beside Kafka and NATS JetStream.")
public final class SteadyBenchmark extends Benchmark {
    private static final int BACKLOG_MESSAGES = 1_000_000;
    private static final int MAX_MIB_PER_SECOND = 1_000;

    @Option(names = "--clients", split = ",", description = "the systems: ${COMPLETION-CANDIDATES}")
    private List<Client> clients = List.of(Client.values());

    @Option(names = "--rate", description = "messages per second, except for the highest rate")
    private int rate = 10_000;

    @Option(names = "--lite-topics", description = "the state in the large heap")
    private int liteTopics = 16_000_000;

    @Option(names = "--stalls", description = "prints the time of day of each delivery that takes over 10 ms")
    private boolean printsStalls;

    @Option(names = "--nats", description = "the program nats-server")
    private String nats = "nats-server";

    public SteadyBenchmark() {
        super(30, "tail", "highest_rate", "backlog", "replicas", "large_heap");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(rate > 0, "--rate must be at least 1");
        List<Client> compared = clients.stream()
                .filter(client -> !withoutPeers || (client != Client.KAFKA && client != Client.NATS))
                .filter(client -> switch (workload) {
                    case "tail" -> true;
                    case "highest_rate" -> client != Client.PHAROS_LINGER;
                    case "large_heap" -> client == Client.PHAROS || client == Client.PHAROS_LINGER;
                    default -> client != Client.NATS && client != Client.PHAROS_POP;
                })
                .toList();
        if (workload.equals("highest_rate")) {
            highestRate(compared, runner, opened);
            return;
        }
        // Even the background work of a waiting system would show in the tail of another.
        for (Client client : compared) {
            try (Closer own = Closer.create()) {
                Duration time = Duration.ofSeconds(warmUp + (long) runner.rounds() * runner.seconds());
                Pipeline pipeline = new Pipeline(start(workload, client, time, own), printsStalls, own);
                Processes.run("sync");
                if (workload.equals("backlog")) {
                    runner.measure(workload, pipeline, WarmUp.rounds(warmUp / 10, 5), turn -> backlog(pipeline, turn));
                } else {
                    runner.measure(
                            workload, pipeline, WarmUp.seconds(warmUp), turn -> pipeline.send(rate, turn.time()));
                }
            }
        }
    }

    private Servers start(String workload, Client client, Duration time, Closer opened) throws IOException {
        boolean deletes = workload.equals("tail");
        int replicas = workload.equals("replicas") ? 3 : 1;
        return switch (client) {
            case KAFKA -> Peers.kafka(classPath("kafka"), replicas, deletes, opened);
            case NATS -> Peers.nats(nats, deletes, opened);
            case PHAROS, PHAROS_LINGER, PHAROS_POP -> {
                PharosServers pharos = new PharosServers(pharos(), opened);
                yield workload.equals("large_heap")
                        ? pharos.startWithLargeHeap(client, liteTopics)
                        : (deletes ? pharos.deletingFor(time) : pharos).start(client, replicas);
            }
        };
    }

    private void highestRate(List<Client> compared, Runner runner, Closer opened) throws IOException {
        List<Pipeline> pipelines = new ArrayList<>();
        for (Client client : compared) {
            pipelines.add(new Pipeline(start("highest_rate", client, Duration.ZERO, opened), false, opened));
        }
        runner.compare("highest_rate", pipelines, WarmUp.seconds(warmUp), (pipeline, turn) -> {
            Processes.run("sync");
            Machine.touchFreeMemory(runner.seconds() * MAX_MIB_PER_SECOND);
            return pipeline.send(0, turn.time());
        });
    }

    /** Each turn measures the sends alone, and then beside the reader. */
    private Map<String, Double> backlog(Pipeline pipeline, Turn turn) throws IOException {
        while (pipeline.sent() < BACKLOG_MESSAGES) {
            var unused = pipeline.send(0, Duration.ofMillis(500));
            Processes.run("sync");
        }
        Map<String, Double> figures = new HashMap<>();
        pipeline.send(rate, turn.time()).forEach((metric, value) -> figures.put("alone, " + metric, value));
        figures.putAll(pipeline.sendBesideReader(rate, BACKLOG_MESSAGES));
        return figures;
    }
}
