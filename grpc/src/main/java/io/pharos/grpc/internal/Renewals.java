package io.pharos.grpc.internal;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** Keeps the messages of one push consumer invisible while it works on them. Thread-safe. */
final class Renewals {
    /** A message returns this long after the broker that renews it has failed. */
    static final long LEASE_MILLIS = 60_000;

    private static final long RENEW_AFTER_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long RETRY_AFTER_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long MAX_HOLD_NANOS = Duration.ofHours(3).toNanos();

    /** Gives a departing consumer time for its last acknowledgements. */
    private static final long RELEASE_MILLIS = 1_000;

    private final Map<String, Held> held = new ConcurrentHashMap<>();
    private final AtomicInteger total;
    private final Clock clock;
    private final BiFunction<Handles.Receipt, Long, CompletableFuture<?>> extend;

    private static final class Held {
        final Handles.Receipt receipt;
        final long sinceNanos;
        volatile long dueNanos;

        Held(Handles.Receipt receipt, long nowNanos) {
            this.receipt = receipt;
            sinceNanos = nowNanos;
            dueNanos = nowNanos + RENEW_AFTER_NANOS;
        }
    }

    /**
     * Holds nothing yet.
     *
     * @param total counts the messages of all consumers
     * @param extend sets a message's invisible time in milliseconds
     */
    Renewals(AtomicInteger total, Clock clock, BiFunction<Handles.Receipt, Long, CompletableFuture<?>> extend) {
        this.total = total;
        this.clock = clock;
        this.extend = extend;
    }

    int size() {
        return held.size();
    }

    void add(String handle, Handles.Receipt receipt) {
        if (held.put(handle, new Held(receipt, clock.monotonicNanos())) == null) {
            total.incrementAndGet();
        }
    }

    boolean remove(String handle) {
        boolean removed = held.remove(handle) != null;
        if (removed) {
            total.decrementAndGet();
        }
        return removed;
    }

    void renewDue() {
        long now = clock.monotonicNanos();
        held.forEach((handle, message) -> {
            if (now - message.sinceNanos > MAX_HOLD_NANOS) {
                remove(handle);
            } else if (now - message.dueNanos >= 0) {
                message.dueNanos = now + RENEW_AFTER_NANOS;
                CompletableFuture<?> unused = extend.apply(message.receipt, LEASE_MILLIS)
                        .whenComplete((renewed, failure) -> {
                            if (failure != null && isLost(Statuses.causeOf(failure))) {
                                remove(handle);
                            } else if (failure != null) {
                                message.dueNanos = now + RETRY_AFTER_NANOS;
                            }
                        });
            }
        });
    }

    private static boolean isLost(Throwable failure) {
        return failure instanceof RequestFailed refusal && refusal.code() == PopCodes.NO_MESSAGE;
    }

    /** The consumer has left, so others may have its messages. */
    void releaseAll() {
        held.forEach((handle, message) -> {
            if (remove(handle)) {
                CompletableFuture<?> unused = extend.apply(message.receipt, RELEASE_MILLIS);
            }
        });
    }
}
