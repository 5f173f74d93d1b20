package io.pharos.bench.queue;

import com.google.common.io.Closer;
import io.pharos.bench.client.CostMeter;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** All kinds of consumer use the same servers, which need long to warm up. */
@Command(
        name = "grpc",
        description =
                "Apache's gRPC consumers drain a backlog, beside a server with canned responses. The warm-up is in rounds.")
public final class GrpcBenchmark extends Benchmark {
    enum Kind {
        SIMPLE_32,
        SIMPLE_500,
        PUSH
    }

    @Option(names = "--baseline", description = "the launcher of another Pharos build, which takes turns too")
    private @Nullable Path baseline;

    @Option(names = "--consumers", split = ",", description = "${COMPLETION-CANDIDATES}")
    private List<Kind> kinds = List.of(Kind.values());

    @Option(names = "--messages", description = "of one backlog")
    private int messages = 50_000;

    public GrpcBenchmark() {
        super(3, "drain");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(messages > 0, "--messages must be at least 1");
        List<GrpcServerUnderTest> servers = new ArrayList<>();
        if (!withoutPeers) {
            servers.add(opened.register(GrpcServerUnderTest.Canned.start(
                    classPath("pharos") + ":" + root.resolve("bench/target/classes"))));
        }
        servers.add(opened.register(GrpcServerUnderTest.Pharos.start("Pharos", pharos())));
        if (baseline != null) {
            servers.add(opened.register(GrpcServerUnderTest.Pharos.start("Baseline", root.resolve(baseline))));
        }
        runner.compare(workload, servers, WarmUp.rounds(warmUp, 0), (server, turn) -> {
            Map<String, Double> figures = new HashMap<>();
            for (Kind kind : kinds) {
                figures.putAll(drain(server, kind, kind + "-" + turn.index(), messages));
            }
            return figures;
        });
    }

    /** Fails unless both the consumers and the server count every message as acknowledged. */
    private static Map<String, Double> drain(GrpcServerUnderTest server, Kind kind, String name, int count)
            throws IOException {
        server.fill(name, count);
        GrpcQueueClients clients = new GrpcQueueClients(server.port());
        WorkQueue.Workers workers = switch (kind) {
            case SIMPLE_32 -> clients.startSimpleConsumers(name, name, 32);
            case SIMPLE_500 -> clients.startSimpleConsumers(name, name, 500);
            case PUSH -> clients.pushConsumer(name, name);
        };
        String metric = kind.name().toLowerCase(Locale.ROOT);
        Tally tally = new Tally(count);
        CostMeter meter = new CostMeter(server.pids());
        workers.drain(tally);
        Map<String, Double> figures = new HashMap<>(meter.stop(metric, count));
        figures.putAll(tally.figures(metric));
        QueueRounds.awaitEmpty(server.label(), () -> server.backlog(name));
        // A push consumer's close waits for its long poll.
        new Thread(() -> close(workers), "close-" + name).start();
        return figures;
    }

    private static void close(WorkQueue.Workers workers) {
        try {
            workers.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
