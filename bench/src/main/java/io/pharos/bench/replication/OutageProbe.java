package io.pharos.bench.replication;

import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.BrokerGroup;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Sends one message after the other with a real client, to measure how long a fault stops it. */
final class OutageProbe implements AutoCloseable {
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    private final Thread thread;
    private final Runnable shutdown;
    private volatile long faultNanos = Long.MAX_VALUE;
    private volatile long recoveredNanos;
    private volatile boolean acknowledged;
    private volatile boolean closed;
    private final AtomicLong longestPauseNanos = new AtomicLong();

    private OutageProbe(Callable<Boolean> send, Runnable shutdown) {
        this.shutdown = shutdown;
        thread = new Thread(() -> run(send), "outage-probe");
        thread.setDaemon(true);
        thread.start();
    }

    static OutageProbe ofPharosClient(String nameServers) {
        PharosClient client = PharosClient.connect(nameServers);
        Producer producer = client.producer().start();
        return new OutageProbe(
                () -> producer.send(Message.of(BrokerGroup.TOPIC, "probe")).queueOffset() >= 0, client::close);
    }

    private void run(Callable<Boolean> send) {
        long lastNanos = System.nanoTime();
        while (!closed) {
            long start = System.nanoTime();
            if (attempt(send)) {
                acknowledged = true;
                long now = System.nanoTime();
                longestPauseNanos.accumulateAndGet(now - lastNanos, Math::max);
                lastNanos = now;
                if (start > faultNanos && recoveredNanos == 0) {
                    recoveredNanos = System.nanoTime();
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static boolean attempt(Callable<Boolean> send) {
        try {
            return send.call();
        } catch (Exception duringTheOutage) {
            return false;
        }
    }

    void awaitSending() throws IOException {
        long start = System.nanoTime();
        while (!acknowledged) {
            Machine.requireInTime(start, "the probe's sends fail");
            Machine.pause(Duration.ofMillis(10));
        }
    }

    /** The longest time between two acknowledgements since the last call, in milliseconds. */
    double takeLongestPause() {
        return (double) longestPauseNanos.getAndSet(0) / 1e6;
    }

    /** The master can no longer respond. Only sends that start after this count. */
    void faultInjected() {
        recoveredNanos = 0;
        faultNanos = System.nanoTime();
    }

    /** Milliseconds from {@code sinceNanos} to the next acknowledged send; infinite if there is none in two minutes. */
    double awaitRecovery(long sinceNanos) throws IOException {
        while (recoveredNanos == 0) {
            if (System.nanoTime() - sinceNanos > Machine.TIMEOUT.toNanos()) {
                return Double.POSITIVE_INFINITY;
            }
            Machine.pause(Duration.ofMillis(10));
        }
        return (recoveredNanos - sinceNanos) / 1e6;
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        shutdown.run();
    }
}
