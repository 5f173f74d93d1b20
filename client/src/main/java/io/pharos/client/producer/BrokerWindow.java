package io.pharos.client.producer;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The requests in flight to one broker for one topic, and its recent failures. Not thread-safe. */
final class BrokerWindow {
    /** Messages that arrive while this many requests are in flight wait for a response, and so form a batch. */
    private static final int MAX_PARTIAL_BATCHES = 2;

    /** With this many requests of all topics in flight the brokers have enough to do, and one partial batch is enough. */
    private static final int BUSY_PRODUCER_REQUESTS = 16;

    /** One is also enough with this many bytes in flight to a batch topic, where fuller batches compress better. */
    private static final int BUSY_BATCH_TOPIC_BYTES = 4 << 10;

    private static final int MAX_REQUESTS = 64;
    private static final int MAX_BYTES = 2 << 20;
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();
    private static final long AVOID_NANOS = Duration.ofSeconds(5).toNanos();

    final String address;
    final BatchCompressor compressor = new BatchCompressor();

    /** Whether the last response said so. After a failure, another kind of broker may have the address. */
    boolean hasBatchTopic;

    private final AtomicInteger producerRequests;
    private int turn = ThreadLocalRandom.current().nextInt(1 << 16);
    private int requests;
    private long bytes;
    private boolean failing;
    private long failedNanos;

    BrokerWindow(String address, AtomicInteger producerRequests) {
        this.address = address;
        this.producerRequests = producerRequests;
    }

    boolean hasCapacity(boolean fullBatch) {
        boolean isBusy =
                producerRequests.get() >= BUSY_PRODUCER_REQUESTS || (hasBatchTopic && bytes >= BUSY_BATCH_TOPIC_BYTES);
        int partialBatches = isBusy ? 1 : MAX_PARTIAL_BATCHES;
        return bytes < MAX_BYTES && requests < (fullBatch && !failing ? MAX_REQUESTS : partialBatches);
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
        producerRequests.incrementAndGet();
        bytes += requestBytes;
    }

    /** Compression has made a request smaller. */
    void shrunk(int savedBytes) {
        bytes -= savedBytes;
    }

    void ended(int requestBytes) {
        requests--;
        producerRequests.decrementAndGet();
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
