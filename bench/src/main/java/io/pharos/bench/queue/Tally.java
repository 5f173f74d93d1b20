package io.pharos.bench.queue;

import io.pharos.bench.process.Machine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/** Records which messages of a backlog were acknowledged, by the number that starts each body. Thread-safe. */
final class Tally {
    private final AtomicIntegerArray acknowledged;
    private final AtomicInteger missing;
    private final IntConsumer check;
    private final AtomicInteger duplicates = new AtomicInteger();
    private final CompletableFuture<Long> endNanos = new CompletableFuture<>();
    private volatile boolean started;
    private volatile long startNanos;

    Tally(int messages) {
        this(messages, number -> {});
    }

    /** {@code check} gets the number of each received message. */
    Tally(int messages, IntConsumer check) {
        this.check = check;
        acknowledged = new AtomicIntegerArray(messages);
        missing = new AtomicInteger(messages);
    }

    /** Starts the clock, unless it runs. */
    void start() {
        if (!started) {
            startNanos = System.nanoTime();
            started = true;
        }
    }

    /** Returns the message's number. The first call starts the clock, so that joining a group does not count. */
    int received(ByteBuffer body) {
        start();
        int number = Math.toIntExact(body.getLong(body.position()));
        check.accept(number);
        return number;
    }

    void acknowledged(int number) {
        if (acknowledged.getAndSet(number, 1) != 0) {
            duplicates.incrementAndGet();
        } else if (missing.decrementAndGet() == 0) {
            endNanos.complete(System.nanoTime());
        }
    }

    void fail(Throwable failure) {
        endNanos.completeExceptionally(failure);
    }

    boolean isDone() {
        return endNanos.isDone();
    }

    /** Waits until every message is acknowledged. */
    void await() throws IOException {
        try {
            endNanos.get(Machine.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException failure) {
            fail(failure);
            throw new IOException(missing + " messages were not acknowledged", failure);
        }
    }

    /** The figures of a complete tally. */
    Map<String, Double> figures(String workload) {
        return Map.of(
                workload + ": messages/s",
                acknowledged.length() * 1e9 / (endNanos.join() - startNanos),
                workload + ": duplicates",
                duplicates.doubleValue());
    }
}
