package io.pharos.grpc.internal;

import io.pharos.base.Clock;
import io.pharos.broker.frontend.internal.RenewLease;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
    private final PushWindow window = new PushWindow();
    private final AtomicInteger total;
    private final Clock clock;
    private final BiFunction<Handles.Receipt, RenewLease, CompletableFuture<Reply>> broker;

    private static final class Held {
        final Handles.Receipt receipt;
        final @Nullable String attemptId;
        final boolean isLarge;
        final BooleanSupplier mayBeLost;
        final long sinceNanos;
        volatile long dueNanos;
        volatile long visibleAt;

        Held(
                Handles.Receipt receipt,
                @Nullable String attemptId,
                boolean isLarge,
                BooleanSupplier mayBeLost,
                long nowNanos) {
            this.mayBeLost = mayBeLost;
            this.isLarge = isLarge;
            this.attemptId = attemptId;
            this.receipt = receipt;
            visibleAt = receipt.receipt().popTime() + LEASE_MILLIS;
            sinceNanos = nowNanos;
            dueNanos = nowNanos + RENEW_AFTER_NANOS;
        }
    }

    /**
     * Holds nothing yet.
     *
     * @param total counts the messages of all consumers
     * @param broker sends a renewal to the broker of a message
     */
    Renewals(
            AtomicInteger total,
            Clock clock,
            BiFunction<Handles.Receipt, RenewLease, CompletableFuture<Reply>> broker) {
        this.total = total;
        this.clock = clock;
        this.broker = broker;
    }

    PushWindow window() {
        return window;
    }

    int size() {
        return held.size();
    }

    /**
     * Starts to renew a message.
     *
     * @param attemptId that of its receive, if it had one
     * @param isLarge whether the message itself may be the reason that its response is lost
     * @param mayBeLost whether its response may not have arrived. Renewals would then hide it, and block its key, for hours.
     */
    void add(
            String handle,
            Handles.Receipt receipt,
            @Nullable String attemptId,
            boolean isLarge,
            BooleanSupplier mayBeLost) {
        if (held.put(handle, new Held(receipt, attemptId, isLarge, mayBeLost, clock.monotonicNanos())) == null) {
            total.incrementAndGet();
        }
    }

    /** The broker group that has served an attempt whose messages are still held; null for none. */
    @Nullable
    String brokerOf(String attemptId) {
        return held.values().stream()
                .filter(message -> attemptId.equals(message.attemptId))
                .map(message -> message.receipt.brokerName())
                .findAny()
                .orElse(null);
    }

    /** An SDK repeats an attempt id only if it got no messages, as when its deadline passed while their response was on its way. */
    void releaseLost(String attemptId) {
        held.forEach((handle, message) -> {
            if (attemptId.equals(message.attemptId) && remove(handle)) {
                CompletableFuture<?> unused = extend(message, 0, !message.isLarge);
            }
        });
    }

    boolean remove(String handle) {
        boolean removed = held.remove(handle) != null;
        if (removed) {
            total.decrementAndGet();
            window.finished();
        }
        return removed;
    }

    void renewDue() {
        long now = clock.monotonicNanos();
        held.forEach((handle, message) -> {
            if (now - message.sinceNanos > MAX_HOLD_NANOS
                    || (now - message.dueNanos >= 0 && message.mayBeLost.getAsBoolean())) {
                remove(handle);
            } else if (now - message.dueNanos >= 0) {
                message.dueNanos = now + RENEW_AFTER_NANOS;
                CompletableFuture<?> unused = extend(message, LEASE_MILLIS, false)
                        .whenComplete((renewed, failure) -> {
                            if (Statuses.isRefusal(failure, PopCodes.NO_MESSAGE)) {
                                remove(handle);
                            } else if (failure != null) {
                                message.dueNanos = now + RETRY_AFTER_NANOS;
                            }
                        });
            }
        });
    }

    /** Fails if the consumer has changed the invisible time itself, which it may do through any broker. */
    private CompletableFuture<?> extend(Held message, long millis, boolean suspend) {
        ChangeInvisibleTime change = new ChangeInvisibleTime(message.receipt.ack(), millis, suspend);
        return broker.apply(message.receipt, new RenewLease(change, message.visibleAt))
                .thenAccept(reply -> {
                    ChangeInvisibleTime.Answer renewed = ChangeInvisibleTime.Answer.from(reply.ext());
                    message.visibleAt = renewed.popTime() + renewed.invisibleMillis();
                });
    }

    void removeAll() {
        held.keySet().forEach(this::remove);
    }

    /** The consumer has left, so others may have its messages. */
    void releaseAll() {
        releaseUnless(topics -> CompletableFuture.completedFuture(false));
    }

    /** A consumer that has only moved to another broker gets a last lease instead. {@code hasMoved} gets the topics of its messages. */
    void releaseUnless(Function<Set<String>, CompletableFuture<Boolean>> hasMoved) {
        List<Held> messages = new ArrayList<>();
        held.forEach((handle, message) -> {
            if (remove(handle)) {
                messages.add(message);
            }
        });
        Set<String> topics =
                messages.stream().map(message -> message.receipt.topic()).collect(Collectors.toSet());
        CompletableFuture<?> unused = hasMoved.apply(topics).thenAccept(moved -> {
            for (Held message : messages) {
                CompletableFuture<?> unusedLease = extend(message, moved ? LEASE_MILLIS : RELEASE_MILLIS, false);
            }
        });
    }
}
