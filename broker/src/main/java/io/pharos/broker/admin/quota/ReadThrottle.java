package io.pharos.broker.admin.quota;

import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps pulls and pops within the rates of their user and topic. A response is charged when its size is known, and the
 * next read waits until the debt is paid. A read waits before its handler runs, so no invisible time elapses. Thread-safe.
 */
final class ReadThrottle {
    /** Apache RocketMQ's {@code ResponseCode.FLOW_CONTROL}, after which its consumers pull again in 20 ms. */
    private static final int FLOW_CONTROL = 215;

    /** A gRPC client's deadline may leave only a second beyond the long poll that follows the delay. */
    private static final long MAX_POP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_HOLD_MILLIS = 15_000;
    private static final int MAX_WAITING = 20_000;
    private static final int MAX_GROUP_CHARS = 255;

    private final Throttling shared;
    private final AtomicInteger waiting = new AtomicInteger();

    /**
     * A read and its client's timeouts.
     *
     * @param maxDelayNanos after a longer delay, a long poll could outlast the client's timeout
     * @param holdMillis how long the client would wait for messages
     * @param timeout makes the response to a read that was not served, from the reason
     */
    private record Read(
            String group,
            String topic,
            Exchange exchange,
            Supplier<CompletionStage<Reply>> handler,
            long maxDelayNanos,
            long holdMillis,
            Function<String, Reply> timeout) {}

    ReadThrottle(Throttling shared) {
        this.shared = shared;
    }

    /** A pull may carry an offset to commit, so one that was not served fails. */
    CompletionStage<Reply> pull(PullMessage pull, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        long holdMillis = pull.has(PullMessage.SUSPEND) ? pull.suspendMillis() : 0;
        return admit(new Read(
                pull.consumerGroup(),
                pull.topic(),
                exchange,
                handler,
                shared.maxDelayNanos().getAsLong(),
                holdMillis,
                reason -> Reply.failed(FLOW_CONTROL, reason)));
    }

    /** A pop that was not served looks like one that found no message. */
    CompletionStage<Reply> pop(PopMessage pop, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        return admit(new Read(
                pop.group(), pop.topic(), exchange, handler, MAX_POP_DELAY_NANOS, pop.pollMillis(), reason -> {
                    var answer =
                            new PopMessage.Answer(shared.clock().wallMillis(), pop.invisibleMillis(), 0, 0, null, null);
                    return new Reply(PopCodes.POLLING_TIMEOUT, reason, answer.toExt(), Command.NO_BODY);
                }));
    }

    /** As a pop from the parent topic. */
    CompletionStage<Reply> pop(PopLiteMessage pop, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        return admit(new Read(
                pop.group(),
                pop.topic(),
                exchange,
                handler,
                MAX_POP_DELAY_NANOS,
                pop.pollMillis(),
                reason -> new Reply(
                        PopCodes.POLLING_TIMEOUT,
                        reason,
                        new PopLiteMessage.Answer(0, 0, null).toExt(),
                        Command.NO_BODY)));
    }

    private List<Usage> usages(Read read) {
        return shared.usages().of(read.exchange.credential(), read.topic);
    }

    private CompletionStage<Reply> admit(Read read) {
        List<Usage> usages = usages(read);
        if (!Usages.limits(usages, Direction.OUT)) {
            return read.handler.get();
        }
        long now = shared.clock().monotonicNanos();
        Usages.Debt debt = Usages.readDebt(usages, read.group, now);
        if (debt == null) {
            return serve(read);
        }
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            shared.stats().rejected(debt.usage(), debt.limit());
            throw new RequestFailed(ResponseCode.SYSTEM_BUSY, reason(debt));
        }
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        checkLater(read, debt, now, reply);
        return reply;
    }

    private CompletionStage<Reply> serve(Read read) {
        return read.handler.get().thenApply(reply -> {
            List<ByteBuffer> parts =
                    reply.lent() == null ? List.of(reply.body()) : reply.lent().parts();
            long bytes = reply.lent() == null
                    ? reply.body().remaining()
                    : reply.lent().bytes();
            Usages.chargeRead(
                    usages(read),
                    read.group,
                    MessageCount.of(parts),
                    bytes + MessageCount.savedBytes(parts),
                    shared.clock().monotonicNanos());
            return reply;
        });
    }

    private static long deadlineNanos(Read read, long sinceNanos) {
        return sinceNanos
                + Math.max(
                        read.maxDelayNanos, TimeUnit.MILLISECONDS.toNanos(Math.min(read.holdMillis, MAX_HOLD_MILLIS)));
    }

    private void checkLater(Read read, Usages.Debt debt, long sinceNanos, CompletableFuture<Reply> reply) {
        if (read.group.length() <= MAX_GROUP_CHARS) {
            debt.usage().readShares().waits(read.group, shared.clock().monotonicNanos());
        }
        long leftNanos = deadlineNanos(read, sinceNanos) - shared.clock().monotonicNanos();
        long nanos = Math.max(MIN_CHECK_NANOS, Math.min(MAX_CHECK_NANOS, Math.min(debt.nanos(), leftNanos)));
        var unused = shared.timer().schedule(Duration.ofNanos(nanos), () -> check(read, debt, sinceNanos, reply));
    }

    /** Another read may have run up a new debt meanwhile, or the quota may have changed. */
    private void check(Read read, Usages.Debt cause, long sinceNanos, CompletableFuture<Reply> reply) {
        long now = shared.clock().monotonicNanos();
        Usages.Debt debt = Usages.readDebt(usages(read), read.group, now);
        boolean wanted =
                read.exchange.connection().isOpen() && !shared.stopping().getAsBoolean();
        if (debt != null && wanted && now - deadlineNanos(read, sinceNanos) < 0) {
            checkLater(read, debt, sinceNanos, reply);
            return;
        }
        waiting.decrementAndGet();
        if (debt == null && (now - sinceNanos <= read.maxDelayNanos || read.holdMillis <= 0)) {
            shared.stats().delayed(cause.usage(), cause.limit(), now - sinceNanos);
            Throttling.resume(() -> serve(read), reply);
        } else {
            shared.stats().rejected(cause.usage(), cause.limit());
            reply.complete(read.timeout.apply(reason(cause)));
        }
    }

    private static String reason(Usages.Debt debt) {
        return debt.usage().exceeded(debt.limit()) + "; read again, or raise the quota";
    }
}
