package io.pharos.client.consumer;

import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pull.ContinuedPull;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one long poll in flight for each queue whose share of the prefetch buffer has space. Call it under the consumer's lock. */
final class Fetcher {
    private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);
    private static final Duration LONG_POLL = Duration.ofSeconds(15);
    /** Apache RocketMQ checks for expired long polls every 5 s. */
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration BACKOFF = Duration.ofMillis(500);
    private static final long PROBE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int MAX_PULL_MESSAGES = 512;
    private static final int MAX_PULL_BYTES = 1 << 20;
    private static final int MAX_BUFFERED_MESSAGES = 512;

    private final ConsumerContext context;
    private final Offsets offsets;
    private final Inbox inbox;

    Fetcher(ConsumerContext context, Offsets offsets, Inbox inbox) {
        this.context = context;
        this.offsets = offsets;
        this.inbox = inbox;
    }

    /** Starts the queue's next request, if it needs one. */
    void fetch(AssignedQueue queue) {
        if (!isIdle(queue)) {
            return;
        }
        int halfShare = Math.max(1, context.settings.prefetchBytes() / context.queues.size() / 2);
        if (queue.pullOffset() == AssignedQueue.UNKNOWN) {
            handle(queue, "offset lookup", offsets.startOffset(queue), offset -> {
                queue.seek(offset);
                queue.logId = offsets.storedGeneration(queue);
                offsets.commitStart(queue);
            });
        } else if (queue.bufferedBytes() < halfShare && queue.bufferedMessages() < MAX_BUFFERED_MESSAGES) {
            // At first and after a failure, an immediate response shows that the queue can be read.
            Duration wait = queue.hasPulled && queue.fetchFailure == null ? LONG_POLL : Duration.ZERO;
            handle(
                    queue,
                    "pull",
                    pull(queue, Math.min(halfShare, MAX_PULL_BYTES), wait),
                    result -> pulled(queue, result));
        }
    }

    /** Brokers report an offset reset in a pull response, so a queue that is stuck with a full buffer still pulls now and then. */
    void probeIfStalled(AssignedQueue queue) {
        if (isIdle(queue)
                && queue.pullOffset() != AssignedQueue.UNKNOWN
                && context.nowNanos() - queue.lastPullNanos >= PROBE_NANOS) {
            handle(queue, "pull", pull(queue, 1, Duration.ZERO), result -> {
                queue.maxOffset = result.offsets().maxOffset();
                if (result.moved()) {
                    moved(queue, result);
                }
            });
        }
    }

    void seek(AssignedQueue queue, long offset) {
        queue.seek(offset);
        fetch(queue);
    }

    /** Abandons requests to a former master, which may be frozen or cut off, and asks the new one. */
    void routeChanged(String topic, Route route) {
        for (AssignedQueue queue : context.queues.values()) {
            String master = route.master(queue.id.brokerName());
            if (queue.fetching
                    && queue.id.topic().equals(topic)
                    && master != null
                    && !master.equals(queue.fetchAddress)) {
                queue.fetchNumber++;
                queue.fetching = false;
                fetch(queue);
            }
        }
    }

    private boolean isIdle(AssignedQueue queue) {
        return !queue.fetching && !queue.revoked && QueueLocks.mayConsume(context, queue);
    }

    private CompletableFuture<PullResult> pull(AssignedQueue queue, int maxBytes, Duration wait) {
        queue.lastPullNanos = context.nowNanos();
        // With the subscription in it, a pull does not depend on an earlier heartbeat.
        int flags = PullMessage.SUBSCRIPTION
                | PullMessage.BULK
                | InnerBatch.PULL_FLAG
                | (wait.isZero() ? 0 : PullMessage.SUSPEND);
        PullMessage pull = new PullMessage(
                false,
                context.settings.group(),
                queue.id.topic(),
                queue.id.queueId(),
                queue.pullOffset(),
                MAX_PULL_MESSAGES,
                flags,
                0,
                wait.toMillis(),
                queue.subscription.expression(),
                queue.subscription.version(),
                queue.subscription.expressionType(),
                maxBytes);
        Request request = queue.logId == null ? pull : new ContinuedPull(pull, queue.logId);
        return context.withBroker(
                queue.id,
                address -> context.rpc
                        .call(address, request, PULL_TIMEOUT)
                        .thenApply(response -> PullResult.decode(
                                address, response, pull.queueOffset(), queue, context.client.namespace())));
    }

    private void pulled(AssignedQueue queue, PullResult result) {
        boolean isFirst = !queue.hasPulled;
        queue.hasPulled = true;
        queue.maxOffset = result.offsets().maxOffset();
        if (result.moved()) {
            moved(queue, result);
            return;
        }
        queue.logId = result.logId() == null ? queue.logId : result.logId();
        if (result.messages().isEmpty() && result.offsets().nextOffset() <= queue.pullOffset()) {
            // A broker that is stopping, or a slave that may not be read, responds at once. Do not spin.
            if (!isFirst && context.nowNanos() - queue.lastPullNanos < BACKOFF.toNanos()) {
                backOff(queue);
            }
        } else {
            queue.append(result.messages(), result.offsets().nextOffset());
            context.client
                    .metrics()
                    .received(
                            context.groupName(),
                            context.client.namespace().unwrap(queue.id.topic()),
                            result.messages().size());
            inbox.offer(queue);
        }
    }

    private void moved(AssignedQueue queue, PullResult result) {
        PullMessage.Answer range = result.offsets();
        long from = queue.pullOffset();
        if (from < range.minOffset() && range.nextOffset() == range.minOffset()) {
            LOG.warn(
                    "messages expired before they were consumed group=[{}] queue=[{}] from=[{}] to=[{}]",
                    context.settings.group(),
                    queue.id,
                    from,
                    range.nextOffset());
            queue.append(List.of(), range.nextOffset());
        } else if (context.hasMaster(queue.id)) {
            LOG.info(
                    "offset reset by the broker group=[{}] queue=[{}] from=[{}] to=[{}]",
                    context.settings.group(),
                    queue.id,
                    from,
                    range.nextOffset());
            // A log that has lost its end still has the fetched messages before it, which the seek drops.
            boolean isTruncated =
                    range.nextOffset() < from && queue.logId != null && !queue.logId.equals(result.logId());
            queue.seek(isTruncated ? Math.min(range.nextOffset(), queue.consumedOffset()) : range.nextOffset());
            queue.logId = result.logId();
        } else {
            // The slave lags behind what the master has delivered.
            backOff(queue);
        }
    }

    private <T> void handle(AssignedQueue queue, String name, CompletableFuture<T> request, Consumer<T> onSuccess) {
        int number = queue.fetchNumber;
        queue.fetching = true;
        queue.fetchAddress = context.route(queue.id.topic()).masterOrSlave(queue.id.brokerName());
        context.guard.when(
                request,
                value -> resume(queue, number, () -> {
                    queue.fetchFailure = null;
                    onSuccess.accept(value);
                }),
                failure -> resume(queue, number, () -> {
                    queue.delayed = true;
                    queue.fetchFailure = failure;
                    context.failed(name, failure);
                    offsets.requestFailed(queue.id.topic(), failure);
                    context.client.routes().refresh(queue.id.topic());
                    backOff(queue);
                }));
    }

    private void backOff(AssignedQueue queue) {
        int number = queue.fetchNumber;
        queue.fetching = true;
        context.guard.after(BACKOFF, () -> resume(queue, number, () -> {}));
    }

    private void resume(AssignedQueue queue, int number, Runnable action) {
        if (queue.fetchNumber == number) {
            queue.fetching = false;
            action.run();
            fetch(queue);
        }
    }
}
