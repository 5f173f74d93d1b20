package io.pharos.broker.pull;

import io.pharos.broker.queue.internal.LongPollQuota;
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

/**
 * Pulls that have overtaken the heartbeat that they go by. A stock consumer that is given other queues renews the version of its
 * subscription, and says so from one thread while another one pulls already. Refused, it leaves the queue alone for one
 * second; the heartbeat is there within milliseconds. Thread-safe; a pull that was taken out is its taker's alone.
 */
final class EarlyPulls {
    /** As each heartbeat looks at them; a consumer is hardly given so many queues at once. */
    private static final int MOST_OF_A_CONNECTION = 1_000;

    /** By connection: each heartbeat looks at those of its own. */
    private final Map<Long, Set<Early>> pulls = new ConcurrentHashMap<>();

    private final AtomicInteger size = new AtomicInteger();
    private final LongPollQuota quota;

    /** Nobody waits. */
    EarlyPulls(LongPollQuota quota) {
        this.quota = quota;
    }

    /**
     * A pull that waits.
     *
     * @param deadlineNanos when it is refused after all
     */
    record Early(PullMessage request, Connection connection, long deadlineNanos, CompletableFuture<Reply> answer) {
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

    /** Whether a connection may have another one. */
    boolean hasRoomFor(PullMessage request, long connectionId) {
        return pulls.getOrDefault(connectionId, Set.of()).size() < MOST_OF_A_CONNECTION
                && quota.hasRoomFor(connectionId, HeldPulls.slots(request));
    }

    void add(Early early) {
        size.incrementAndGet();
        quota.acquire(early.connectionId(), HeldPulls.slots(early.request));
        pulls.compute(early.connectionId(), (id, here) -> {
            Set<Early> all = here == null ? ConcurrentHashMap.newKeySet() : here;
            all.add(early);
            return all;
        });
    }

    /** Takes one out; false when somebody else has. */
    boolean take(Early early) {
        boolean[] taken = new boolean[1];
        pulls.computeIfPresent(early.connectionId(), (id, here) -> {
            taken[0] = here.remove(early);
            return here.isEmpty() ? null : here;
        });
        if (taken[0]) {
            size.decrementAndGet();
            quota.release(early.connectionId(), HeldPulls.slots(early.request));
        }
        return taken[0];
    }

    /** Takes out those of a connection that a condition holds for. */
    List<Early> take(long connectionId, Predicate<Early> condition) {
        return pulls.getOrDefault(connectionId, Set.of()).stream()
                .filter(condition)
                .filter(this::take)
                .toList();
    }

    /** Takes out those of all connections that a condition holds for. */
    List<Early> take(Predicate<Early> condition) {
        return pulls.keySet().stream()
                .flatMap(connectionId -> take(connectionId, condition).stream())
                .toList();
    }
}
