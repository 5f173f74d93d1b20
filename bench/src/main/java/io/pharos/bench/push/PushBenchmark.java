package io.pharos.bench.push;

import com.google.common.io.Closer;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.Turn;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos push} drains a backlog on its default heap, and signs each request. {@code wrk} posts the same body unsigned. */
@Command(name = "push", description = "pharos push to an endpoint that responds at once, beside wrk, or after 100 ms.")
public final class PushBenchmark extends Benchmark {
    private static final String TOPIC = "orders";
    private static final String BODY = "{\"order\":\"" + "x".repeat(1_012) + "\"}";
    private static final String RATE = "post: messages/s";
    private static final Duration SLOW_DELAY = Duration.ofMillis(100);
    private static final int SLOW_CONCURRENCY = 1_000;

    /** The backlog for each second of a turn. */
    private static final int FAST_MESSAGES = 20_000;

    private static final int SLOW_MESSAGES = 10_000;

    @Option(names = "--connections", description = "to the endpoint that responds at once")
    private int connections = 64;

    private record Poster(String label, List<Long> compilingPids, Runner.Load load) implements Subject {}

    public PushBenchmark() {
        super(30, "fast", "slow");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        boolean isSlow = workload.equals("slow");
        Path directory = Files.createTempDirectory("pharos-bench-push");
        opened.register(() -> Machine.deleteTree(directory));
        Receiver receiver = opened.register(new Receiver(isSlow ? SLOW_DELAY : Duration.ZERO));
        PharosSystem system = opened.register(new PharosSystem(pharos()));
        system.createTopic(TOPIC);
        Process push = startPush(system, receiver, isSlow ? SLOW_CONCURRENCY : connections, directory);
        opened.register(() -> Processes.kill(push));
        List<Poster> posters = new ArrayList<>();
        if (!isSlow && !withoutPeers) {
            Path script = Files.writeString(
                    directory.resolve("post.lua"), "wrk.method = 'POST'\nwrk.body = '" + BODY + "'\n");
            posters.add(new Poster("wrk", List.of(), turn -> runWrk(script, receiver, turn)));
        }
        posters.add(new Poster("Pharos", List.of(push.pid()), turn -> {
            int messages = turn.seconds() * (isSlow ? SLOW_MESSAGES : FAST_MESSAGES);
            Map<String, Double> values = drain(system, push.pid(), receiver, messages);
            if (isSlow) {
                double allowed = SLOW_CONCURRENCY * 1_000.0 / SLOW_DELAY.toMillis();
                values.put("post: % of what the concurrency allows", 100 * Runner.rateOf(values) / allowed);
            }
            return values;
        }));
        runner.compare(
                workload,
                posters,
                WarmUp.untilSteady(runner.seconds(), warmUp),
                (poster, turn) -> poster.load.run(turn));
    }

    private Process startPush(PharosSystem system, Receiver receiver, int concurrency, Path directory)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("push.yaml"), """
            targets:
              - {group: push, topics: [%s], url: '%s', secret: %s, concurrency: %d}
            """.formatted(TOPIC, receiver.url(), "A".repeat(44), concurrency));
        return Processes.startUntil(
                "target is ready",
                List.of(
                        "env",
                        "PHAROS_LOG_LEVEL=INFO",
                        pharos().toString(),
                        "push",
                        "--config=" + file,
                        "--namesrvAddr=" + system.address()),
                directory.resolve("push.log"));
    }

    private Map<String, Double> runWrk(Path script, Receiver receiver, Turn turn) throws IOException {
        String output = Processes.run(
                "wrk", "-t1", "-c" + connections, "-d" + turn.seconds() + "s", "-s", script.toString(), receiver.url());
        if (output.contains("Non-2xx") || output.contains("Socket errors")) {
            throw new IOException("wrk has had errors:\n" + output);
        }
        // Its last requests must not count for the next turn.
        Machine.pause(Duration.ofMillis(200));
        return Map.of(RATE, Double.valueOf(output.replaceFirst("(?s).*Requests/sec: *([0-9.]+).*", "$1")));
    }

    /** Measures from a tenth to nine tenths of the backlog, and waits for the rest. */
    private static Map<String, Double> drain(PharosSystem system, long pid, Receiver receiver, int messages)
            throws IOException {
        CompletableFuture<Void> released = receiver.hold();
        receiver.responses.set(0);
        try (Producer producer = system.client().producer().start()) {
            for (int i = 0; i < messages; i++) {
                var unused = producer.sendAsync(Message.of(TOPIC, BODY));
            }
        }
        // Keeps the writeback of the backlog out of the measurement.
        Processes.run("sync");
        ProcessCost push = ProcessCost.of(pid);
        ProcessCost broker = ProcessCost.of(system.broker().pid());
        receiver.maxOpen.set(0);
        released.complete(null);
        long first = awaitResponses(receiver, messages / 10);
        long startNanos = System.nanoTime();
        long last = awaitResponses(receiver, messages / 10 * 9);
        double rate = (last - first) * 1e9 / (System.nanoTime() - startNanos);
        if (awaitResponses(receiver, messages) > messages + messages / 100) {
            throw new IOException("more than one request in 100 was a repeat");
        }
        Map<String, Double> values = new HashMap<>();
        values.put(RATE, rate);
        values.put("post: most open requests", (double) receiver.maxOpen.get());
        values.put("post: CPU of push, us", ProcessCost.of(pid).since(push).workNanos() / 1e3 / messages);
        values.put(
                "post: CPU of broker, us",
                ProcessCost.of(system.broker().pid()).since(broker).workNanos() / 1e3 / messages);
        return values;
    }

    private static long awaitResponses(Receiver receiver, int count) throws IOException {
        long start = System.nanoTime();
        while (receiver.responses.get() < count) {
            Machine.requireInTime(start, "the endpoint has not received all messages");
            Machine.pause(Duration.ofMillis(5));
        }
        return receiver.responses.get();
    }
}
