package io.pharos.broker.frontend.bridge;

import io.pharos.base.Clock;
import io.pharos.broker.consume.pop.RenewLease;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.keys.PopMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the messages of one push consumer invisible while it works on them. Thread-safe. */
public final class Renewals {
    /** A message returns this long after the broker that renews it has failed. */
    public static final long LEASE_MILLIS = 60_000;

    private static final long RENEW_AFTER_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long RETRY_AFTER_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long MAX_HOLD_NANOS = Duration.ofHours(3).toNanos();

    /** Gives a departing consumer time for its last acknowledgements. */
    private static final long RELEASE_MILLIS = 1_000;

    private final Map<String, Held> held = new ConcurrentHashMap<>();
    private final Runnable onRemoved;
    private final AtomicInteger total;
    private final Clock clock;
    private final PushPace pace;
    private final BiFunction<LeaseReceipt, RenewLease, CompletableFuture<Reply>> broker;
    private volatile boolean closed;

    private static final class Held {
        final LeaseReceipt receipt;
        final @Nullable String attemptId;
        final boolean isLarge;
        final BooleanSupplier mayBeLost;
        final long number;
        final long sinceNanos;
        volatile long dueNanos;
        volatile long visibleAt;

        Held(
                LeaseReceipt receipt,
                @Nullable String attemptId,
                boolean isLarge,
                BooleanSupplier mayBeLost,
                long number,
                long nowNanos) {
            this.number = number;
            this.mayBeLost = mayBeLost;
            this.isLarge = isLarge;
            this.attemptId = attemptId;
            this.receipt = receipt;
            visibleAt = receipt.ack().receipt().popTime() + LEASE_MILLIS;
            sinceNanos = nowNanos;
            dueNanos = nowNanos + RENEW_AFTER_NANOS;
        }
    }

    /**
     * Holds nothing yet.
     *
     * @param total counts the messages of all consumers
     * @param onRemoved runs for each message that the consumer no longer holds
     * @param broker sends a renewal to the broker of a message
     */
    public Renewals(
            AtomicInteger total,
            Clock clock,
            Runnable onRemoved,
            BiFunction<LeaseReceipt, RenewLease, CompletableFuture<Reply>> broker) {
        this.total = total;
        this.onRemoved = onRemoved;
        this.clock = clock;
        this.broker = broker;
        pace = new PushPace(clock);
    }

    public PushPace pace() {
        return pace;
    }

    /** Whether a group promises an order or a limit, so that a key must not go to a second consumer while the first still works. */
    public static boolean needsOneHolder(@Nullable GroupConfig group) {
        return PopMode.of(group).hasKeys() || PopMode.ordersQueues(group) || LiteGroup.of(group) != null;
    }

    /** Whether the consumer has unregistered. A receive that is still open must then get no messages. */
    public boolean isClosed() {
        return closed;
    }

    public int size() {
        return held.size();
    }

    /**
     * Starts to renew a message.
     *
     * @param attemptId that of its receive, if it had one
     * @param isLarge whether the message itself may be the reason that its response is lost
     * @param mayBeLost whether its response may not have arrived. Renewals would then hide it, and block its key, for hours.
     */
    public void add(
            String handle,
            LeaseReceipt receipt,
            @Nullable String attemptId,
            boolean isLarge,
            BooleanSupplier mayBeLost) {
        long now = clock.monotonicNanos();
        Held replaced = held.put(handle, new Held(receipt, attemptId, isLarge, mayBeLost, pace.delivered(), now));
        if (replaced == null) {
            total.incrementAndGet();
        } else {
            pace.finished(replaced.number, replaced.sinceNanos);
        }
    }

    /** The broker group that has served an attempt whose messages are still held; null for none. */
    public @Nullable String brokerOf(String attemptId) {
        return held.values().stream()
                .filter(message -> attemptId.equals(message.attemptId))
                .map(message -> message.receipt.brokerName())
                .findAny()
                .orElse(null);
    }

    /** An SDK repeats an attempt id only if it got no messages, as when its deadline passed while their response was on its way. */
    public void releaseLost(String attemptId) {
        held.forEach((handle, message) -> {
            if (attemptId.equals(message.attemptId) && remove(handle)) {
                CompletableFuture<?> unused = extend(message, 0, !message.isLarge);
            }
        });
    }

    public boolean remove(String handle) {
        Held removed = held.remove(handle);
        if (removed != null) {
            total.decrementAndGet();
            pace.finished(removed.number, removed.sinceNanos);
            onRemoved.run();
        }
        return removed != null;
    }

    public void renewDue() {
        long now = clock.monotonicNanos();
        held.forEach((handle, message) -> {
            if (now - message.sinceNanos > MAX_HOLD_NANOS
                    || (now - message.dueNanos >= 0 && message.mayBeLost.getAsBoolean())) {
                remove(handle);
            } else if (now - message.dueNanos >= 0) {
                message.dueNanos = now + RENEW_AFTER_NANOS;
                CompletableFuture<?> unused = extend(message, LEASE_MILLIS, false)
                        .whenComplete((renewed, failure) -> {
                            if (isRefusal(failure, PopCodes.NO_MESSAGE)) {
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

    public void removeAll() {
        held.keySet().forEach(this::remove);
    }

    /** The consumer has stopped, so others may have its messages. That uses no attempt. */
    public void releaseAll() {
        release(RELEASE_MILLIS);
    }

    /**
     * The consumer has unregistered. If it may still process its messages, and their group {@link #needsOneHolder}, they and
     * their keys stay with it until it can have finished them.
     */
    public void close(boolean mayStillWork, Function<String, @Nullable GroupConfig> groups) {
        closed = true;
        GroupConfig group = held.values().stream()
                .findAny()
                .map(message -> groups.apply(message.receipt.ack().group()))
                .orElse(null);
        release(mayStillWork && needsOneHolder(group) ? pace.finishMillis() : RELEASE_MILLIS);
    }

    private void release(long millis) {
        held.forEach((handle, message) -> {
            if (remove(handle)) {
                CompletableFuture<?> unused = extend(message, millis, true);
            }
        });
    }

    /**
     * The consumer is lost, which one of its messages may have caused, so their delivery counts. One that has only moved to another
     * broker gets a last lease. {@code hasMoved} gets the topics of its messages.
     */
    public void releaseUnless(Function<Set<String>, CompletableFuture<Boolean>> hasMoved) {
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

    static boolean isRefusal(@Nullable Throwable failure, int code) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestFailed refusal && refusal.code() == code;
    }
}
