package io.pharos.client.producer;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The requests in flight to one broker for one topic, and its recent failures. Not thread-safe. */
final class BrokerWindow {
    /** Messages that arrive while this many requests are in flight wait for a response, and so form a batch. */
    private static final int MAX_PARTIAL_BATCHES = 2;

    private static final int MAX_REQUESTS = 64;
    private static final int MAX_BYTES = 2 << 20;
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();
    private static final long AVOID_NANOS = Duration.ofSeconds(5).toNanos();

    final String address;
    private int turn = ThreadLocalRandom.current().nextInt(1 << 16);
    private int requests;
    private long bytes;
    private boolean failing;
    private long failedNanos;

    BrokerWindow(String address) {
        this.address = address;
    }

    boolean hasCapacity(boolean fullBatch) {
        return bytes < MAX_BYTES && requests < (fullBatch && !failing ? MAX_REQUESTS : MAX_PARTIAL_BATCHES);
    }

    boolean isBackingOff(long nowNanos) {
        return failing && nowNanos - failedNanos < RETRY_NANOS;
    }

    /** Whether unordered messages should prefer other brokers. */
    boolean isAvoided(long nowNanos) {
        return failing && nowNanos - failedNanos < AVOID_NANOS;
    }

    /** Round robin over a number of queues. */
    int nextTurn(int queues) {
        turn = (turn + 1) % queues;
        return turn;
    }

    void started(int requestBytes) {
        requests++;
        bytes += requestBytes;
    }

    void ended(int requestBytes) {
        requests--;
        bytes -= requestBytes;
    }

    void succeeded() {
        failing = false;
    }

    void failed(long nowNanos) {
        failing = true;
        failedNanos = nowNanos;
    }
}
