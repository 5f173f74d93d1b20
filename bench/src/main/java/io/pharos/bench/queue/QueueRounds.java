package io.pharos.bench.queue;

import io.pharos.bench.client.CostMeter;
import io.pharos.bench.client.ProduceLoad;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.Subject;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs rounds of a workload on one work queue, whose clients stay connected between them. Closing it stops the servers. */
final class QueueRounds implements Subject, Closeable {
    private static final int SENDERS = 32;

    private final String label;
    private final WorkQueue queue;
    private final List<Consumer<byte[]>> lanes = new ArrayList<>();

    /** They outlive a round, because the CPU time of a thread that has ended cannot be read. */
    private final ExecutorService threads = Executors.newFixedThreadPool(SENDERS);

    private WorkQueue.@Nullable Workers workers;
    private WorkQueue.@Nullable BlockingSender sender;

    QueueRounds(String label, WorkQueue queue) {
        this.label = label;
        this.queue = queue;
    }

    @Override
    public String label() {
        return label;
    }

    /**
     * Fills the queue and drains it. Fails unless both the workers and the servers count every message as acknowledged.
     *
     * @param restarts whether the server restarts with an empty page cache in between. The workers start at its first response
     */
    Map<String, Double> drain(String name, int messages, boolean restarts) throws IOException {
        ProduceLoad.LARGE.run(queue.servers(), List.of(WorkQueue.TOPIC), messages);
        long startNanos = 0;
        if (restarts) {
            closeWorkers();
            startNanos = queue.restartCold();
        } else {
            // Keeps the writeback of the backlog out of the measurement.
            Processes.run("sync");
        }
        if (workers == null) {
            workers = queue.startWorkers();
        }
        Tally tally = new Tally(messages);
        CostMeter meter = new CostMeter(queue.servers());
        workers.drain(tally);
        Map<String, Double> figures = new HashMap<>(meter.stop(name, messages));
        figures.putAll(tally.figures(name));
        if (restarts) {
            figures.put(name + ": seconds from the start", (System.nanoTime() - startNanos) / 1e9);
        }
        workers.rest();
        awaitEmpty(label, queue::backlog);
        return figures;
    }

    /** How many messages a server still counts as undelivered or unacknowledged. */
    interface Backlog {
        long size() throws IOException;
    }

    static void awaitEmpty(String server, Backlog backlog) throws IOException {
        long start = System.nanoTime();
        for (long left = backlog.size(); left != 0; left = backlog.size()) {
            Machine.requireInTime(start, server + " still has " + left + " messages");
            Machine.pause(Duration.ofMillis(100));
        }
    }

    /** Each thread sends a message and waits for its confirmation, again and again. */
    Map<String, Double> send(String name, int messages) throws IOException {
        if (sender == null) {
            sender = queue.startSender();
        }
        while (lanes.size() < SENDERS) {
            lanes.add(sender.newLane());
        }
        byte[] body = new byte[ProduceLoad.LARGE.bodyBytes()];
        new Random(1).nextBytes(body);
        AtomicInteger left = new AtomicInteger(messages);
        Processes.run("sync");
        CostMeter meter = new CostMeter(queue.servers());
        CompletableFuture.allOf(lanes.stream()
                        .map(lane -> CompletableFuture.runAsync(
                                () -> {
                                    while (left.getAndDecrement() > 0) {
                                        lane.accept(body);
                                    }
                                },
                                threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return meter.stop(name, messages);
    }

    /** The servers, and this process with the clients. */
    @Override
    public List<Long> compilingPids() {
        return Stream.concat(
                        queue.servers().serverPids().stream(),
                        Stream.of(ProcessHandle.current().pid()))
                .toList();
    }

    private void closeWorkers() throws IOException {
        if (workers != null) {
            workers.close();
            workers = null;
        }
    }

    @Override
    public void close() throws IOException {
        try (queue) {
            threads.shutdown();
            closeWorkers();
            if (sender != null) {
                sender.close();
            }
        }
    }
}
