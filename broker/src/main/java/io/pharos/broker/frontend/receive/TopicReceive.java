package io.pharos.broker.frontend.receive;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.call.CallFailures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One receive's search for messages on all broker groups of its topic. A group that fails does not stop the others. One
 * thread at a time runs it, and any may call {@link #expire}.
 */
final class TopicReceive {
    /** A shorter wait could end before a notification arrives, so such a receive asks every broker group. */
    private static final long MIN_NOTIFIED_WAIT_MILLIS = 200;

    private static final int MAX_WAKE_UPS = 16;
    private static final Duration POP_TIMEOUT = Duration.ofSeconds(3);

    private final TopicPops pops;
    private final TopicWatch watch;
    private final Clock clock;
    private final Scheduler timer;
    private final String preferred;
    private final Runnable onWait;
    private final Consumer<TopicPops.Found> giveBack;
    private final long deadlineNanos;
    private final Runnable wake = this::wake;
    private final CompletableFuture<TopicPops.Found> result = new CompletableFuture<>();

    /** Broker groups that are asked even if the watch knows of no message there. */
    private final Deque<String> required = new ArrayDeque<>();

    private boolean hasPopped;
    private @Nullable Throwable refusal;

    /** Its remark names a quota that has held messages back. */
    private @Nullable Throwable lastEmpty;

    private volatile Scheduler.@Nullable Cancellation timeout;
    private volatile boolean expired;

    /**
     * Does not start yet.
     *
     * @param preferred the broker group that comes first among those with messages; empty for none
     * @param onWait runs when the receive first waits
     * @param giveBack gets the messages of a pop that has responded too late
     */
    TopicReceive(
            TopicPops pops,
            TopicWatch watch,
            Clock clock,
            Scheduler timer,
            String preferred,
            long waitMillis,
            Runnable onWait,
            Consumer<TopicPops.Found> giveBack) {
        this.giveBack = giveBack;
        this.pops = pops;
        this.watch = watch;
        this.clock = clock;
        this.timer = timer;
        this.preferred = preferred;
        this.onWait = onWait;
        deadlineNanos = clock.monotonicNanos() + Duration.ofMillis(waitMillis).toNanos();
        if (!preferred.isEmpty() && !watch.hasBroker(preferred)) {
            // The client's route may be newer than ours.
            required.add(preferred);
        }
        if (waitMillis < MIN_NOTIFIED_WAIT_MILLIS) {
            required.addAll(watch.brokerNames());
            expired = true;
        }
    }

    /** Asks a broker group first, whatever the watch knows. */
    void require(String brokerName) {
        required.addFirst(brokerName);
    }

    /** Completes with messages, or fails with the status of the call. */
    CompletableFuture<TopicPops.Found> start() {
        if (expired) {
            // Takes the turns that a waiting receive would take, so that one group's backlog does not hide the others.
            pop(watch.beginAny(preferred, pops, null));
        } else {
            pops.caller().whenAborted(this::expire);
            pop(null);
        }
        return result.whenComplete((found, failure) -> {
            Scheduler.Cancellation pending = timeout;
            if (pending != null) {
                pending.cancel();
            }
            watch.handOver();
        });
    }

    /** Ends the wait. A pop that is on its way still counts. */
    void expire() {
        expired = true;
        if (watch.stopWaiting(wake)) {
            endEmpty();
        }
    }

    private void wake() {
        try {
            pops.caller().eventLoop().execute(() -> pop(null));
        } catch (RejectedExecutionException stopped) {
            endEmpty();
        }
    }

    private void pop(TopicWatch.@Nullable Source begun) {
        TopicWatch.Source source = begun == null ? next() : begun;
        if (source != null) {
            required.removeIf(source.brokerName::equals);
            hasPopped |= watch.hasBroker(source.brokerName);
            CompletableFuture<?> unused =
                    popInTime(source.brokerName).whenComplete((found, failure) -> popped(source, found, failure));
        }
    }

    /** A broker group that hangs must not keep the receive from the others, or from its own new master. */
    private CompletableFuture<TopicPops.Found> popInTime(String brokerName) {
        CompletableFuture<TopicPops.Found> response = pops.pop(brokerName);
        if (response.isDone()
                || (brokerName.equals(pops.brokers().ownName())
                        && watch.brokerNames().size() == 1)) {
            return response;
        }
        CompletableFuture<TopicPops.Found> inTime = new CompletableFuture<>();
        Scheduler.Cancellation expiry = timer.schedule(
                POP_TIMEOUT, () -> inTime.completeExceptionally(new TimeoutException("broker[" + brokerName + "]")));
        CompletableFuture<?> unused = response.whenComplete((found, failure) -> {
            expiry.cancel();
            if (found == null) {
                inTime.completeExceptionally(failure);
            } else if (!inTime.complete(found)) {
                giveBack.accept(found);
            }
        });
        return inTime;
    }

    /** Null if the receive has ended, or waits. */
    private TopicWatch.@Nullable Source next() {
        if (!pops.caller().isOpen() || pops.isOutdated()) {
            endEmpty();
            return null;
        }
        if (!required.isEmpty()) {
            return watch.begin(required.remove(), pops);
        }
        if (!hasPopped) {
            // Each receive pops once, so that the broker checks its rights and its filter before it waits.
            hasPopped = true;
            TopicWatch.Source any = watch.beginAny(preferred, pops, null);
            return any != null ? any : watch.begin(nearestBroker(), pops);
        }
        if (expired) {
            endEmpty();
            return null;
        }
        if (timeout == null) {
            timeout = timer.schedule(Duration.ofNanos(deadlineNanos - clock.monotonicNanos()), this::expire);
            onWait.run();
        }
        TopicWatch.Source source = watch.beginAny(preferred, pops, wake);
        if (source == null && expired) {
            expire();
        }
        return source;
    }

    /** One that works, and this broker's own if possible. */
    private String nearestBroker() {
        String own = pops.brokers().ownName();
        if (watch.hasBroker(own) && !watch.isFailing(own)) {
            return own;
        }
        return watch.brokerNames().stream()
                .min((first, second) -> Boolean.compare(watch.isFailing(first), watch.isFailing(second)))
                .orElse(own);
    }

    private void popped(TopicWatch.Source source, TopicPops.@Nullable Found found, @Nullable Throwable failure) {
        if (found != null) {
            watch.popped(source, true, (int)
                    Math.min(MAX_WAKE_UPS, found.remaining() / pops.terms().maxMessages()));
            if (pops.caller().isStateless()) {
                // It sends no heartbeats, so the others would not know that they owe its group their messages.
                watch.takeUnasked().forEach(brokerName -> {
                    CompletableFuture<?> unused = pops.await(brokerName, 0);
                });
            }
            result.complete(found);
        } else if (failure == null || TopicPops.isEmpty(failure)) {
            lastEmpty = TopicPops.quotaIn(lastEmpty) == null ? failure : lastEmpty;
            watch.popped(source, false, 0);
            pop(null);
        } else if (CallFailures.isDenial(failure)) {
            watch.failed(source, null);
            result.completeExceptionally(failure);
        } else {
            watch.failed(source, failure);
            boolean isRefusal = !CallFailures.isOutage(failure) && watch.hasBroker(source.brokerName);
            refusal = isRefusal ? failure : refusal;
            if (isRefusal && watch.commonFailure() != null) {
                result.completeExceptionally(failure);
            } else {
                pop(null);
            }
        }
    }

    /** A refusal needs an operator, so it is reported. An outage is only if no broker group works. */
    private void endEmpty() {
        Throwable failure = refusal != null ? refusal : watch.commonFailure();
        Throwable outcome = failure != null ? failure : lastEmpty;
        result.completeExceptionally(outcome != null ? outcome : TopicPops.empty());
    }
}
