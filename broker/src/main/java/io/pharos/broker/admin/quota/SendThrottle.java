package io.pharos.broker.admin.quota;

import io.pharos.base.internal.TokenBucket;
import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.UrgentSend;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.internal.PausableConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sends within the rates of their user and topic. A send waits before it is stored, so a rejection stores nothing.
 * A one-way send cannot be rejected: it is stored, and its connection is not read until the debt is paid. Thread-safe.
 */
final class SendThrottle {
    /** The heap that a delayed send needs besides its body and properties. */
    private static final int OVERHEAD_BYTES = 1_024;

    /**
     * The server slows the reading of all connections while 24 MiB of requests of this size are in progress. They count
     * several times, so that delayed ones stay well below that.
     */
    private static final int LARGE_BYTES = 256 << 10;

    private static final int LARGE_FACTOR = 4;

    private final Throttling shared;
    private final SendQueues queues;
    private final long capacityBytes;
    private final AtomicLong delayedBytes = new AtomicLong();

    SendThrottle(Throttling shared, MemoryPool memory) {
        this.shared = shared;
        queues = new SendQueues(shared.timer(), shared.clock());
        capacityBytes = memory.capacityBytes();
        memory.countBy(delayedBytes::get);
    }

    /** Whether no send is delayed. */
    boolean isIdle() {
        return queues.isEmpty();
    }

    long delayedBytes() {
        return delayedBytes.get();
    }

    /** Resumes all delayed sends. */
    CompletableFuture<Void> flush() {
        return queues.flushAll();
    }

    /**
     * Passes a send on, now or later.
     *
     * @param counted false if another replica counts it; it then only keeps its place after the sender's delayed sends
     */
    CompletionStage<Reply> send(
            SendMessage send, Exchange exchange, boolean counted, Supplier<CompletionStage<Reply>> handler) {
        List<Usage> usages = counted ? shared.usages().of(exchange.credential(), send.topic()) : List.of();
        if (usages.isEmpty() && queues.isEmpty()) {
            return handler.get();
        }
        boolean oneWay = exchange.command().isOneWay();
        if (send.batch() && !oneWay) {
            checkBatch(usages, send);
        }
        long now = shared.clock().monotonicNanos();
        Usages.Debt debt = shared.stopping().getAsBoolean() ? null : Usages.debt(usages, Direction.IN, now);
        SendQueues.Sender sender = SendQueues.Sender.of(exchange);
        long queuedNanos = queues.waitNanos(sender, now);

        long ownNanos = debt == null || oneWay ? -1 : debt.nanos();
        if (ownNanos < 0 && queuedNanos < 0) {
            charge(usages, send, exchange, now);
            return handler.get();
        }
        long maxNanos = Math.min(
                shared.maxDelayNanos().getAsLong(),
                TimeUnit.MILLISECONDS.toNanos(
                        UrgentSend.maxDelayMillis(exchange.command().ext())));
        if (debt != null && ownNanos > maxNanos) {
            throw rejection(exchange, debt, "the send would wait " + TimeUnit.NANOSECONDS.toMillis(ownNanos) + " ms");
        }
        long weight = weight(send);
        AtomicLong share = debt == null ? new AtomicLong() : debt.usage().delayedBytes();
        boolean fits = hasRoom(share, weight);
        if (!fits && debt != null && !oneWay) {
            throw rejection(exchange, debt, "the memory for delayed sends is full");
        }
        charge(usages, send, exchange, now);
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        delayedBytes.addAndGet(weight);
        share.addAndGet(weight);
        queues.add(sender, now + Math.max(ownNanos, queuedNanos), () -> {
            delayedBytes.addAndGet(-weight);
            share.addAndGet(-weight);
            Throttling.resume(handler, reply);
        });
        if (!fits) {
            // This send must not be rejected, and must not overtake the earlier ones.
            queues.flush(sender);
        } else if (debt != null && !oneWay) {
            shared.stats().delayed(debt.usage(), debt.limit(), ownNanos);
        }
        return reply;
    }

    /**
     * Refuses a batch whose debt alone would get the following sends rejected. On this code, the Java client sends the
     * messages one by one. A single message passes whatever its size, because it cannot be split.
     */
    private void checkBatch(List<Usage> usages, SendMessage send) {
        int messages = usages.isEmpty() ? 0 : MessageCount.of(send);
        if (messages > 1) {
            for (Usage usage : usages) {
                checkBatch(usage, Limit.MESSAGES_IN, messages);
                checkBatch(usage, Limit.BYTES_IN, chargedBytes(send));
            }
        }
    }

    private void checkBatch(Usage usage, Limit limit, long amount) {
        TokenBucket rate = usage.rate(limit);
        double seconds = (Usage.BURST.toNanos() + shared.maxDelayNanos().getAsLong()) / 1e9;
        long max = rate == null ? Long.MAX_VALUE : (long) (rate.perSecond() * seconds);
        if (amount > max) {
            shared.stats().rejected(usage, limit);
            throw new RequestFailed(
                    ResponseCode.MESSAGE_ILLEGAL,
                    usage.exceeded(limit) + ", and the batch counts " + amount + "; send batches of at most " + max
                            + (limit == Limit.BYTES_IN ? " bytes" : " messages") + ", or raise the quota");
        }
    }

    /** See {@link io.pharos.broker.frontend.bridge.BatchQuota}. */
    void checkSends(@Nullable String user, String topic, int messages, long bytes, boolean isHere) {
        List<Usage> usages = messages > 1 ? shared.usages().of(user, topic) : List.of();
        for (Usage usage : usages) {
            checkBatch(usage, Limit.MESSAGES_IN, messages);
            checkBatch(usage, Limit.BYTES_IN, bytes);
        }
        for (Usage usage : isHere ? usages : List.<Usage>of()) {
            checkWait(usage, Limit.MESSAGES_IN, messages);
            checkWait(usage, Limit.BYTES_IN, bytes);
        }
    }

    private void checkWait(Usage usage, Limit limit, long amount) {
        TokenBucket rate = usage.rate(limit);
        long nanos = rate == null
                ? 0
                : rate.debtNanos(shared.clock().monotonicNanos()) + TimeUnit.SECONDS.toNanos(amount) / rate.perSecond();
        if (nanos > shared.maxDelayNanos().getAsLong()) {
            throw rejection(usage, limit, "the batch would wait " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms");
        }
    }

    /** One user or topic may use half of the capacity. Its first send fits whatever its size. */
    private boolean hasRoom(AtomicLong share, long weight) {
        return delayedBytes.get() < capacityBytes && (share.get() == 0 || share.get() + weight <= capacityBytes / 2);
    }

    private static long bytes(SendMessage send) {
        return (long) send.body().remaining() + send.properties().length();
    }

    /** A packed batch is refused later unless its header is right. */
    private static long chargedBytes(SendMessage send) {
        int unpacked = InnerBatch.isPacked(send) ? InnerBatch.size(send.properties()) : -1;
        return unpacked < 0 ? bytes(send) : unpacked;
    }

    private static long weight(SendMessage send) {
        long bytes = bytes(send);
        return OVERHEAD_BYTES + (bytes < LARGE_BYTES ? bytes : bytes * LARGE_FACTOR);
    }

    private void charge(List<Usage> usages, SendMessage send, Exchange exchange, long nowNanos) {
        Usages.charge(usages, Direction.IN, MessageCount.of(send), chargedBytes(send), nowNanos);
        Usages.Debt debt = exchange.command().isOneWay() ? Usages.debt(usages, Direction.IN, nowNanos) : null;
        if (debt != null && !shared.stopping().getAsBoolean()) {
            shared.stats().delayed(debt.usage(), debt.limit(), 0);
            pauseReading(exchange, send.topic());
        }
    }

    private void pauseReading(Exchange exchange, String topic) {
        if (exchange.connection() instanceof PausableConnection connection) {
            String user = exchange.credential();
            connection.pauseReadingWhile(() -> !shared.stopping().getAsBoolean()
                    && Usages.debt(
                                    shared.usages().of(user, topic),
                                    Direction.IN,
                                    shared.clock().monotonicNanos())
                            != null);
        }
    }

    /** Producers of Apache RocketMQ 5 try another broker after SYSTEM_BUSY, and gRPC clients back off. */
    private RequestFailed rejection(Exchange exchange, Usages.Debt debt, String cause) {
        if (exchange.connection() instanceof PausableConnection connection) {
            connection.rejected();
        }
        return rejection(debt.usage(), debt.limit(), cause);
    }

    private RequestFailed rejection(Usage usage, Limit limit, String cause) {
        shared.stats().rejected(usage, limit);
        return new RequestFailed(
                ResponseCode.SYSTEM_BUSY,
                usage.exceeded(limit) + ", and " + cause + "; send more slowly, or raise the quota");
    }
}
