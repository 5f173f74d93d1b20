package io.pharos.bench.client;

import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.ProduceTarget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The loads of {@link ClientBenchmark}, the same code for each system. Each returns its figures by name. */
public final class ClientWorkloads {
    static final int BODY_BYTES = 1024;

    private static final int RATE = 5000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ClientWorkloads() {}

    /**
     * Reads one topic that the page cache lacks. Timing includes the first fetch, because Kafka's has up to 1 MiB of
     * each partition, which may be the whole topic.
     */
    public static Map<String, Double> consumeCold(MessagingSystem system, String name, String topic, int messages) {
        long pid = system.serverPids().get(0);
        long readBefore = ProcessCost.readBytes(pid);
        try (MessagingSystem.Receiver receiver = system.assigningReceiver(topic)) {
            long start = System.nanoTime();
            return Map.of(
                    name + ": messages/s",
                    receive(receiver, messages, body -> {}) * 1e9 / (System.nanoTime() - start),
                    name + ": disk bytes per body byte",
                    (ProcessCost.readBytes(pid) - readBefore) / ((double) messages * BODY_BYTES));
        }
    }

    /** Reads what a {@link ProduceLoad} wrote. Timing starts at the first message, so joining the group does not count. */
    static Map<String, Double> consume(MessagingSystem system, String topic, int messages) {
        long[] sum = new long[1];
        Consumer<byte[]> add = body -> sum[0] += ByteBuffer.wrap(body).getLong();
        try (MessagingSystem.Receiver receiver = system.receiver(topic)) {
            int remaining = messages - receive(receiver, 1, add);
            CostMeter meter = new CostMeter(system);
            receive(receiver, remaining, add);
            if (sum[0] != messages * (messages - 1L) / 2) {
                throw new IllegalStateException(system.label() + " lost or repeated messages");
            }
            return meter.stop("consume", remaining);
        }
    }

    /** Measures from the time at which each send was due. The first second is not recorded. */
    static Map<String, Double> latency(ProduceTarget.Sender sender, MessagingSystem.Receiver receiver, int seconds) {
        try (sender;
                receiver) {
            byte[] body = randomBody();
            sender.send(body, failure -> {});
            receive(receiver, 1, first -> {});
            int messages = RATE * (seconds + 1);
            long start = System.nanoTime();
            CompletableFuture<Void> sending = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < messages; i++) {
                    long due = start + TimeUnit.SECONDS.toNanos(i) / RATE;
                    parkUntil(due);
                    ByteBuffer.wrap(body).putLong(due);
                    sender.send(body, failure -> {});
                }
            });
            Histogram nanos = new Histogram(3);
            receive(receiver, messages, received -> {
                long due = ByteBuffer.wrap(received).getLong();
                if (due - start >= TimeUnit.SECONDS.toNanos(1)) {
                    nanos.recordValue(System.nanoTime() - due);
                }
            });
            sending.join();
            return Map.of(
                    "send to receive: p50, ms",
                    nanos.getValueAtPercentile(50) / 1e6,
                    "send to receive: p99, ms",
                    nanos.getValueAtPercentile(99) / 1e6);
        }
    }

    /** The p99 in milliseconds from when a send was due to its acknowledgement, while something else runs. */
    static double sendP99(ProduceTarget.Sender sender, Runnable meanwhile) {
        Histogram nanos = new ConcurrentHistogram(3);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        try (sender) {
            byte[] body = randomBody();
            // The first second connects the producer, and is not recorded.
            long start = System.nanoTime();
            CompletableFuture<Void> other =
                    CompletableFuture.runAsync(meanwhile, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
            for (int i = 0; !other.isDone(); i++) {
                long due = start + TimeUnit.SECONDS.toNanos(i) / RATE;
                boolean isRecorded = i >= RATE;
                parkUntil(due);
                sender.send(body, failure -> {
                    if (failure != null) {
                        failed.set(failure);
                    } else if (isRecorded) {
                        nanos.recordValue(System.nanoTime() - due);
                    }
                });
            }
            other.join();
        }
        if (failed.get() != null) {
            throw new IllegalStateException("a send failed", failed.get());
        }
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    private static void parkUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }

    static int receive(MessagingSystem.Receiver receiver, int atLeast, Consumer<byte[]> bodies) {
        int received = 0;
        while (received < atLeast) {
            int polled = receiver.poll(TIMEOUT, bodies);
            if (polled == 0) {
                throw new IllegalStateException("received only " + received + " of " + atLeast + " messages");
            }
            received += polled;
        }
        return received;
    }

    private static byte[] randomBody() {
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        return body;
    }
}
