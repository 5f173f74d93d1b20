package io.pharos.broker.consume.pull;

import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.remoting.Connection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds pulls that have overtaken the heartbeat with their subscription. When an Apache RocketMQ consumer is assigned
 * other queues, it renews its subscription version and reports it on one thread while another thread already pulls.
 * After a rejection it would pause the queue for one second, although the heartbeat arrives within milliseconds.
 * Thread-safe; the thread that removes a pull owns it.
 */
final class EarlyPulls {
    /** Limited because each heartbeat scans them. A consumer is rarely assigned this many queues at once. */
    private static final int MAX_PER_CONNECTION = 1_000;

    /** By connection, so that a heartbeat scans only the pulls of its own connection. */
    private final Map<Long, Set<Early>> pulls = new ConcurrentHashMap<>();

    private final AtomicInteger size = new AtomicInteger();
    private final LongPollQuota quota;

    EarlyPulls(LongPollQuota quota) {
        this.quota = quota;
    }

    /**
     * A waiting pull.
     *
     * @param needsClientId whether it also waits for a heartbeat that only names its client
     * @param deadlineNanos when the pull goes on if the heartbeat has not arrived
     */
    record Early(
            PullMessage request,
            Connection connection,
            @Nullable String generation,
            boolean needsClientId,
            long deadlineNanos,
            CompletableFuture<Reply> response) {
        private long connectionId() {
            return connection.id();
        }
    }

    int size() {
        return size.get();
    }

    boolean isAny(long connectionId) {
        return pulls.containsKey(connectionId);
    }

    /** Whether a connection may add another waiting pull. */
    boolean hasRoomFor(PullMessage request, long connectionId) {
        return pulls.getOrDefault(connectionId, Set.of()).size() < MAX_PER_CONNECTION
                && quota.hasRoomFor(connectionId, request.consumerGroup(), HeldPulls.slots(request));
    }

    void add(Early early) {
        size.incrementAndGet();
        quota.acquire(early.connectionId(), early.request.consumerGroup(), HeldPulls.slots(early.request));
        pulls.compute(early.connectionId(), (id, waiting) -> {
            Set<Early> all = waiting == null ? ConcurrentHashMap.newKeySet() : waiting;
            all.add(early);
            return all;
        });
    }

    /** Removes a pull. Returns false if another thread has already removed it. */
    boolean take(Early early) {
        boolean[] taken = new boolean[1];
        pulls.computeIfPresent(early.connectionId(), (id, waiting) -> {
            taken[0] = waiting.remove(early);
            return waiting.isEmpty() ? null : waiting;
        });
        if (taken[0]) {
            size.decrementAndGet();
            quota.release(early.connectionId(), early.request.consumerGroup(), HeldPulls.slots(early.request));
        }
        return taken[0];
    }

    /** Removes and returns the matching pulls of a connection. */
    List<Early> take(long connectionId, Predicate<Early> condition) {
        return pulls.getOrDefault(connectionId, Set.of()).stream()
                .filter(condition)
                .filter(this::take)
                .toList();
    }

    /** Removes and returns the matching pulls of all connections. */
    List<Early> take(Predicate<Early> condition) {
        return pulls.keySet().stream()
                .flatMap(connectionId -> take(connectionId, condition).stream())
                .toList();
    }
}
