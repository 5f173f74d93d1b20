package io.pharos.bench.http;

import com.google.common.io.Closer;
import io.pharos.bench.client.CostMeter;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.Turn;
import io.pharos.bench.runner.WarmUp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Each turn sends single messages for its time, and then receives and acknowledges all of them, ten at a time. */
@Command(name = "http", description = "The HTTP API, beside ElasticMQ and Pharos's Java client.")
public final class HttpBenchmark extends Benchmark {
    @Option(names = "--connections", description = "of the generator, each with a thread")
    private int connections = 32;

    /** Returns the number of messages that it has handled. */
    private interface Step {
        int run(QueueServer.Worker worker) throws IOException;
    }

    public HttpBenchmark() {
        super(60, "queue");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(connections > 0, "--connections must be at least 1");
        List<QueueServer> servers = new ArrayList<>();
        if (!withoutPeers) {
            servers.add(opened.register(ElasticMq.start(classPath("elasticmq"))));
        }
        servers.add(opened.register(PharosServer.start(pharos(), true)));
        servers.add(opened.register(PharosServer.start(pharos(), false)));
        runner.compare(workload, servers, WarmUp.untilSteady(runner.seconds(), warmUp), this::takeTurn);
    }

    private Map<String, Double> takeTurn(QueueServer server, Turn turn) throws IOException {
        String queue = "turn" + turn.index();
        server.create(queue);
        Map<String, Double> figures = new HashMap<>();
        try (Closer opened = Closer.create()) {
            List<QueueServer.Worker> workers = new ArrayList<>();
            for (int i = 0; i < connections; i++) {
                workers.add(opened.register(server.connect(queue)));
                // Connects, and creates the group.
                var unused = workers.get(i).receiveAndAcknowledge();
            }
            long start = System.nanoTime();
            CostMeter sending = new CostMeter(server.pids());
            int sent = repeat(
                    workers, total -> System.nanoTime() - start < turn.time().toNanos(), worker -> {
                        worker.send();
                        return 1;
                    });
            figures.putAll(sending.stop("send", sent));
            // Keeps the writeback of the backlog out of the measurement.
            Processes.run("sync");
            CostMeter draining = new CostMeter(server.pids());
            int received = repeat(workers, total -> total < sent, worker -> {
                Machine.requireInTime(start, server.label() + " has not delivered all messages");
                return worker.receiveAndAcknowledge();
            });
            figures.putAll(draining.stop("drain", received));
            if (received != sent) {
                throw new IOException(server.label() + " has delivered " + received + " of " + sent + " messages");
            }
        }
        server.requireEmpty(queue);
        server.discard(queue);
        return figures;
    }

    /** Runs each worker on a thread for as long as their total satisfies the condition, and returns that total. */
    private static int repeat(List<QueueServer.Worker> workers, IntPredicate continues, Step step) {
        AtomicInteger total = new AtomicInteger();
        CompletableFuture.allOf(workers.stream()
                        .map(worker -> CompletableFuture.runAsync(
                                () -> {
                                    try {
                                        while (continues.test(total.get())) {
                                            total.addAndGet(step.run(worker));
                                        }
                                    } catch (IOException failure) {
                                        throw new UncheckedIOException(failure);
                                    }
                                },
                                task -> new Thread(task, "worker").start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return total.get();
    }
}
