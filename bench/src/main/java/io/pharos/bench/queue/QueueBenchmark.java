package io.pharos.bench.queue;

import com.google.common.io.Closer;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Workloads with a flush compare {@code SYNC_FLUSH} with RabbitMQ, and the others {@code ASYNC_FLUSH} with Kafka. */
@Command(name = "queue", description = "A work queue, beside Kafka's share groups and RabbitMQ's quorum queues.")
public final class QueueBenchmark extends Benchmark {
    private static final int MIN_MESSAGES = 10_000;

    enum Backlog {
        CACHE,
        DISK
    }

    @Option(names = "--clients", split = ",", description = "Pharos's clients: ${COMPLETION-CANDIDATES}")
    private List<PharosQueue.Client> clients = List.of(PharosQueue.Client.RECEIVE_32, PharosQueue.Client.RECEIVE_500);

    @Option(
            names = "--backlog",
            description = "CACHE, or DISK for a restart with an empty page cache before each drain")
    private Backlog backlog = Backlog.CACHE;

    @Option(names = "--kafka-polls", split = ",", description = "the records in a poll: ${COMPLETION-CANDIDATES}")
    private List<KafkaQueue.Polls> kafkaPolls = List.of(KafkaQueue.Polls.values());

    @Option(
            names = "--overlap",
            description = "Kafka's and Pharos's workers receive again without waiting for their acknowledgements")
    private boolean overlaps;

    @Option(names = "--copies", description = "nodes, each with a copy of every message")
    private int copies = 1;

    @Option(
            names = "--max-messages",
            description = "of one round; without a warm-up or after a restart, of every round")
    private int maxMessages = 400_000;

    @Option(names = "--rabbitmq", description = "the program rabbitmq-server, if it is not on the PATH")
    private @Nullable Path rabbitmq;

    @Option(names = "--valkey", description = "the program valkey-server, as a further peer for a drain from the cache")
    private @Nullable Path valkey;

    public QueueBenchmark() {
        super(20, "drain", "drain_flush", "send", "send_flush");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(copies > 0 && maxMessages > 0, "--copies and --max-messages must be at least 1");
        require(
                copies == 1 || backlog == Backlog.CACHE,
                "--backlog disk needs --copies 1, because a peer would serve from a node that has not restarted");
        boolean drains = workload.startsWith("drain");
        boolean flushes = workload.endsWith("flush");
        List<QueueRounds> queues = new ArrayList<>();
        if (!withoutPeers && flushes) {
            WorkQueue peer = new RabbitQueue(rabbitmq == null ? RabbitNodes.findLauncher() : rabbitmq, copies);
            queues.add(opened.register(new QueueRounds(peer.servers().label(), peer)));
        } else if (!withoutPeers) {
            for (KafkaQueue.Polls polls : drains ? kafkaPolls : List.of(KafkaQueue.Polls.ABOUT_500)) {
                WorkQueue peer = new KafkaQueue(classPath("kafka"), copies, polls, overlaps);
                queues.add(opened.register(
                        new QueueRounds(drains ? "Kafka, " + polls.name().toLowerCase(Locale.ROOT) : "Kafka", peer)));
            }
        }
        if (valkey != null) {
            require(variant(workload).equals("drain"), "--valkey needs --works drain, without options that vary it");
            queues.add(opened.register(new QueueRounds("Valkey", new ValkeyQueue(valkey.toAbsolutePath()))));
        }
        for (Map.Entry<String, PharosQueue.Client> client : clients(drains).entrySet()) {
            WorkQueue queue = new PharosQueue(pharos(), copies, flushes, client.getValue(), overlaps);
            queues.add(opened.register(new QueueRounds(client.getKey(), queue)));
        }
        // The last rate of its warm-up decides how many messages a system gets in a turn.
        Map<QueueRounds, Double> rates = new HashMap<>();
        runner.compare(variant(workload), queues, WarmUp.untilSteady(runner.seconds(), warmUp), (queue, turn) -> {
            double fitting = Math.max(MIN_MESSAGES, rates.getOrDefault(queue, 0.0) * turn.seconds());
            // A server gains speed after its restart, so only equal backlogs compare.
            boolean restarts = backlog == Backlog.DISK && !turn.isWarmUp();
            int messages = warmUp == 0 || restarts ? maxMessages : (int) Math.min(maxMessages, fitting);
            Map<String, Double> figures =
                    drains ? queue.drain("drain", messages, restarts) : queue.send("send", messages);
            if (turn.isWarmUp()) {
                rates.put(queue, Runner.rateOf(figures));
            }
            return figures;
        });
    }

    /** Each variant has its own name in the results, so that it keeps the figures of its own peer. */
    private String variant(String workload) {
        boolean others = clients.contains(PharosQueue.Client.STARTER) || clients.contains(PharosQueue.Client.GRPC);
        return workload
                + (backlog == Backlog.DISK ? ", disk" : "")
                + (overlaps ? ", overlap" : "")
                + (copies > 1 ? ", " + copies + " copies" : "")
                + (others ? ", other clients" : "");
    }

    /** By name. All but the gRPC client send with the same producer. */
    private Map<String, PharosQueue.Client> clients(boolean drains) {
        Map<String, PharosQueue.Client> named = new LinkedHashMap<>();
        for (PharosQueue.Client client : clients) {
            boolean differs = drains || client == PharosQueue.Client.GRPC;
            named.putIfAbsent(differs ? "Pharos, " + client.name().toLowerCase(Locale.ROOT) : "Pharos", client);
        }
        return named;
    }
}
