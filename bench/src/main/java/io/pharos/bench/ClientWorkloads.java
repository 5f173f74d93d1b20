package io.pharos.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The loads of {@link ClientBenchmark}, the same code for each system. Each returns its figures by name. */
final class ClientWorkloads {
    static final int BODY_BYTES = 1024;

    private static final int IN_FLIGHT = 2000;
    private static final int RATE = 5000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ClientWorkloads() {}

    static Map<String, Double> produce(MessagingSystem system, String topic, int messages) {
        byte[] body = randomBody();
        Semaphore window = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        Consumer<@Nullable Throwable> callback = failure -> {
            if (failure != null) {
                failed.set(failure);
            }
            window.release();
        };
        try (MessagingSystem.Sender sender = system.sender(topic)) {
            Meter meter = new Meter(system);
            for (int i = 0; i < messages && failed.get() == null; i++) {
                window.acquireUninterruptibly();
                ByteBuffer.wrap(body).putLong(i);
                sender.send(body, callback);
            }
            window.acquireUninterruptibly(IN_FLIGHT);
            if (failed.get() != null) {
                throw new IllegalStateException("a send to " + system.name() + " failed", failed.get());
            }
            return meter.stop("produce", messages);
        }
    }

    /** Reads what {@link #produce} wrote. Timing starts at the first message, so joining the group does not count. */
    static Map<String, Double> consume(MessagingSystem system, String topic, int messages) {
        long[] sum = new long[1];
        Consumer<byte[]> add = body -> sum[0] += ByteBuffer.wrap(body).getLong();
        try (MessagingSystem.Receiver receiver = system.receiver(topic)) {
            int remaining = messages - receive(receiver, 1, add);
            Meter meter = new Meter(system);
            receive(receiver, remaining, add);
            if (sum[0] != messages * (messages - 1L) / 2) {
                throw new IllegalStateException(system.name() + " lost or repeated messages");
            }
            return meter.stop("consume", remaining);
        }
    }

    /** Measures from the time at which each send was due. The first second is not recorded. */
    static Map<String, Double> latency(MessagingSystem.Sender sender, MessagingSystem.Receiver receiver, int seconds) {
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
                    while (due - System.nanoTime() > 0) {
                        LockSupport.parkNanos(due - System.nanoTime());
                    }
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

    /** Time and CPU since its creation. */
    private static final class Meter {
        private final long clientPid = ProcessHandle.current().pid();
        private final ProcessCost client = ProcessCost.of(clientPid);
        private final Map<Long, ProcessCost> servers = new HashMap<>();
        private final long startNanos;

        Meter(MessagingSystem system) {
            system.serverPids().forEach(pid -> servers.put(pid, ProcessCost.of(pid)));
            startNanos = System.nanoTime();
        }

        Map<String, Double> stop(String work, int messages) {
            double rate = messages * 1e9 / (System.nanoTime() - startNanos);
            double clientMicros = ProcessCost.of(clientPid).since(client).workNanos() / 1e3 / messages;
            double serverMicros = servers.entrySet().stream()
                            .mapToLong(server -> ProcessCost.of(server.getKey())
                                    .since(server.getValue())
                                    .workNanos())
                            .sum()
                    / 1e3
                    / messages;
            return Map.of(
                    work + ": messages/s",
                    rate,
                    work + ": CPU of client, us",
                    clientMicros,
                    work + ": CPU of server, us",
                    serverMicros,
                    work + ": CPU of both, us",
                    clientMicros + serverMicros);
        }
    }
}
