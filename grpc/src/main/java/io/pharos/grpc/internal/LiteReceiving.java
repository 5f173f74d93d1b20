package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Pops from lite topics. A push consumer receives from each broker. A lite simple consumer only ever names the first
 * broker of its route, so its receives cover all brokers of the parent. Thread-safe.
 */
final class LiteReceiving {
    /** For a random broker. Without it, this one would win every race while it has a backlog. */
    private static final Duration HEAD_START = Duration.ofMillis(5);

    private final BrokerCore core;
    private final Brokers brokers;

    /** The response of the broker that had messages. */
    record Found(String brokerName, Reply reply) {
        Handles.Receipt receipt(String group, MessageRecord record) {
            AckMessage ack = PopLiteMessage.Answer.from(reply.ext()).ack(group, record, brokerName);
            return new Handles.Receipt(group, ack.topic(), ack.receipt(), record.physicalOffset(), ack.liteTopic());
        }
    }

    LiteReceiving(BrokerCore core, Brokers brokers) {
        this.core = core;
        this.brokers = brokers;
    }

    /** {@code terms} is the pop that the call would be for an ordinary group. */
    CompletableFuture<Found> pop(Caller caller, String brokerName, PopMessage terms, boolean isPush) {
        String filter = Objects.requireNonNullElse(terms.expression(), "").strip();
        if (!filter.isEmpty() && !filter.equals("*")) {
            throw new ApiException(
                    Code.ILLEGAL_FILTER_EXPRESSION,
                    "a lite consumer receives all messages of its lite topics; use the filter *");
        }
        // Unless its group is ordered, a push consumer works on all messages of a response at once.
        int perName = isPush && !terms.ordered() ? 1 : terms.maxMessages();
        PopLiteMessage pop = new PopLiteMessage(
                caller.clientId(),
                terms.group(),
                terms.topic(),
                terms.maxMessages(),
                perName,
                terms.invisibleMillis(),
                terms.pollMillis(),
                terms.bornMillis(),
                terms.attemptId(),
                false);
        if (isPush) {
            return call(caller, brokerName, pop);
        }
        long deadlineNanos = core.clock().monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(pop.pollMillis());
        return brokers.serving(pop.topic())
                .thenCompose(names -> names.size() == 1
                        ? call(caller, names.get(0), pop)
                        : popAny(caller, names, pop, deadlineNanos));
    }

    private CompletableFuture<Found> call(Caller caller, String brokerName, PopLiteMessage pop) {
        return brokers.call(caller, brokerName, pop.topic(), pop, Duration.ofMillis(pop.pollMillis()))
                .thenApply(reply -> new Found(brokerName, reply));
    }

    /** Waits on all brokers without leasing anything, then pops from one that has messages. */
    private CompletableFuture<Found> popAny(Caller caller, List<String> names, PopLiteMessage pop, long deadlineNanos) {
        long leftMillis = Math.max(
                0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - core.clock().monotonicNanos()));
        List<String> order = new ArrayList<>(names);
        Collections.shuffle(order, ThreadLocalRandom.current());
        return awaitAny(caller, order, pop.waiting(leftMillis, true))
                .thenCompose(name -> call(caller, name, pop.waiting(0, false))
                        .exceptionallyCompose(failure -> isEmpty(failure) && leftMillis > 0 && caller.isOpen()
                                ? popAny(caller, names, pop, deadlineNanos)
                                : CompletableFuture.failedFuture(failure)));
    }

    /** Fails only if no broker has a message, so one that is down does not stop the others. */
    private CompletableFuture<String> awaitAny(Caller caller, List<String> names, PopLiteMessage await) {
        CompletableFuture<String> first = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(names.size());
        AtomicReference<@Nullable Throwable> error = new AtomicReference<>();
        Caller waiting = caller.detached();
        caller.whenAborted(waiting::cancel);
        CompletableFuture<Void> headStart = new CompletableFuture<>();
        Scheduler.Cancellation timeout = core.timer().schedule(HEAD_START, () -> headStart.complete(null));
        for (String name : names) {
            CompletableFuture<Found> response = name.equals(names.get(0))
                    ? call(waiting, name, await)
                    : headStart.thenCompose(over -> call(waiting, name, await));
            CompletableFuture<?> unused = response.whenComplete((found, failure) -> {
                if (failure == null) {
                    first.complete(name);
                    return;
                }
                headStart.complete(null);
                error.updateAndGet(earlier -> earlier == null || isEmpty(earlier) ? failure : earlier);
                if (left.decrementAndGet() == 0) {
                    first.completeExceptionally(error.get());
                }
            });
        }
        return first.whenComplete((name, failure) -> {
            timeout.cancel();
            waiting.cancel();
        });
    }

    private static boolean isEmpty(Throwable failure) {
        return Statuses.isRefusal(failure, PopCodes.POLLING_TIMEOUT);
    }
}
