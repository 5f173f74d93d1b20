package io.pharos.bench.client;

import io.pharos.bench.load.JsonOrders;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.ProduceTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Produces and consumes compressed JSON events. Each method returns its figures by name. */
public final class EventStream {
    static final int BODY_BYTES = 237;

    private static final int IN_FLIGHT = 20_000;

    /** Far more than a batch holds, so that no compressor sees an event twice. */
    private static final int DISTINCT_EVENTS = 50_000;

    private final List<byte[]> events = Stream.generate(new JsonOrders(BODY_BYTES)::next)
            .limit(DISTINCT_EVENTS)
            .toList();

    public Map<String, Double> produce(MessagingSystem system, String topic, int messages) {
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        Consumer<@Nullable Throwable> callback = failure -> {
            if (failure != null) {
                failed.set(failure);
            }
            window.release();
        };
        try (ProduceTarget.Sender sender = system.compressingSender(topic)) {
            CostMeter meter = new CostMeter(system);
            for (int i = 0; i < messages && failed.get() == null; i++) {
                window.acquireUninterruptibly();
                sender.send(events.get(i % DISTINCT_EVENTS), callback);
            }
            window.acquireUninterruptibly(IN_FLIGHT);
            if (failed.get() != null) {
                throw new IllegalStateException("a send failed", failed.get());
            }
            return meter.stop("produce JSON events", messages);
        }
    }

    /** Each group reads the whole topic. Timing starts once all have their first message. */
    Map<String, Double> consume(MessagingSystem system, String topic, int messages, int groups) {
        // The threads outlive the measurement, which cannot read the CPU time of one that has ended.
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        List<MessagingSystem.Receiver> receivers = IntStream.range(0, groups)
                .mapToObj(group -> system.receiver(topic, topic + "-" + groups + "-" + group))
                .toList();
        try {
            List<Integer> remaining = receivers.stream()
                    .map(receiver -> messages - ClientWorkloads.receive(receiver, 1, EventStream::check))
                    .toList();
            CostMeter meter = new CostMeter(system);
            CompletableFuture.allOf(IntStream.range(0, groups)
                            .mapToObj(group -> CompletableFuture.runAsync(
                                    () -> receive(receivers.get(group), remaining.get(group)), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            return meter.stop(
                    "consume JSON events" + (groups == 1 ? "" : " with " + groups + " groups"),
                    remaining.stream().mapToInt(Integer::intValue).sum());
        } finally {
            receivers.forEach(MessagingSystem.Receiver::close);
            threads.shutdown();
        }
    }

    private static void receive(MessagingSystem.Receiver receiver, int messages) {
        if (ClientWorkloads.receive(receiver, messages, EventStream::check) != messages) {
            throw new IllegalStateException("messages were repeated");
        }
    }

    private static void check(byte[] body) {
        if (body.length != BODY_BYTES || body[BODY_BYTES - 1] != '}') {
            throw new IllegalStateException("an event was changed");
        }
    }

    /**
     * Restarts the broker, so that its indexes are on the disk too. Unused parts of sparse files do not count, nor does
     * the disk reserve, whose size does not depend on the messages.
     */
    Map<String, Double> diskBytes(MessagingSystem system, long messages) throws IOException {
        system.restartCold();
        String bytes = Processes.run(
                        "du",
                        "-s",
                        "--block-size=1",
                        "--exclude=commitlog.reserve",
                        system.store().toString())
                .split("\t", -1)[0];
        return Map.of("JSON events: bytes on disk, with indexes", Double.parseDouble(bytes) / messages);
    }
}
