package io.pharos.client.consumer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds where to start in a queue, and commits progress. Call it under the consumer's lock. */
final class Offsets {
    /** An unchanged offset is committed again, because a broker crash or the previous owner may have moved it back. */
    private static final long RECOMMIT_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private final ConsumerContext context;
    private final OffsetStore store;

    /** By topic, the queues that have been in every route since the start, and have not been assigned yet. */
    private final Map<String, Set<MessageQueue>> initialQueues = new HashMap<>();

    /** The topics that were missing at the start, or were deleted. The group's start in them may be after their first messages. */
    private final Set<String> missingTopics = new HashSet<>();

    Offsets(ConsumerContext context, OffsetStore store) {
        this.context = context;
        this.store = store;
    }

    void routeChanged(String topic, Route route) {
        Set<MessageQueue> readable = new HashSet<>(route.readable());
        if (readable.isEmpty() && !initialQueues.containsKey(topic)) {
            missingTopics.add(topic);
        }
        initialQueues.computeIfAbsent(topic, _ -> readable).retainAll(readable);
    }

    /** Only a broker reports a deletion, because the client keeps a topic's last route. */
    void requestFailed(String topic, PharosException failure) {
        if (failure instanceof BrokerException response && response.code() == ResponseCode.TOPIC_NOT_EXIST) {
            missingTopics.add(topic);
        }
    }

    CompletableFuture<Long> startOffset(AssignedQueue assigned) {
        MessageQueue queue = assigned.id;
        StartPosition fallback = startPosition(queue, assigned.delayed);
        boolean mayBeTooLate = missingTopics.contains(queue.topic());
        return store.load(
                        queue,
                        start -> mayBeTooLate
                                ? lookUp(queue, fallback).thenApply(own -> Math.min(own, start))
                                : CompletableFuture.completedFuture(start))
                .thenCompose(stored -> stored.isPresent()
                        ? CompletableFuture.completedFuture(stored.getAsLong())
                        : lookUp(queue, fallback));
    }

    @Nullable
    String storedGeneration(AssignedQueue queue) {
        return store.generation(queue.id);
    }

    private StartPosition startPosition(MessageQueue queue, boolean delayed) {
        if (queue.topic().equals(context.settings.retryTopic())) {
            return StartPosition.EARLIEST;
        }
        // The end of any other queue, such as that of a recreated topic, may be after messages sent since the start.
        Set<MessageQueue> initial = initialQueues.get(queue.topic());
        boolean late = initial == null || !initial.remove(queue) || delayed;
        return late && context.settings.start() == StartPosition.LATEST
                ? StartPosition.at(Instant.ofEpochMilli(context.startMillis).minus(MAX_CLOCK_SKEW))
                : context.settings.start();
    }

    CompletableFuture<Long> lookUp(MessageQueue queue, StartPosition position) {
        // The three lookups have the same response header.
        return context.call(queue, position.lookup(queue))
                .thenApply(response ->
                        Math.max(0, GetMaxOffset.Answer.from(response.ext()).offset()));
    }

    /** Stores where a queue starts. With manual commits that matters only for an end that the next owner would look up anew. */
    void commitStart(AssignedQueue queue) {
        if (context.settings.autoCommit() || context.settings.start() == StartPosition.LATEST) {
            commitInBackground(queue);
        }
    }

    /** The periodic commit. */
    void commitIfDue(AssignedQueue queue) {
        boolean due = !isCommitted(queue) || context.nowNanos() - queue.committedNanos >= RECOMMIT_NANOS;
        if (due && context.settings.autoCommit() && !queue.revoked && queue.lastCommit.isDone()) {
            commitInBackground(queue);
        }
    }

    private void commitInBackground(AssignedQueue queue) {
        context.guard.when(
                commit(queue, queue.consumedOffset()), done -> {}, failure -> context.failed("offset commit", failure));
    }

    /** Spares idle queues a request, so that their broker need not be up. */
    CompletableFuture<?> commitIfChanged(AssignedQueue queue) {
        return isCommitted(queue) ? queue.lastCommit : commit(queue, queue.consumedOffset());
    }

    private static boolean isCommitted(AssignedQueue queue) {
        return queue.consumedOffset() == queue.committedOffset && !queue.lastCommit.isCompletedExceptionally();
    }

    /** Commits after the queue's previous commit has ended, so that the two cannot be reordered. */
    CompletableFuture<?> commit(AssignedQueue queue, long offset) {
        return commit(queue, offset, queue.logId);
    }

    /** Brokers assume that a listener never seeks, unless it says so. */
    CompletableFuture<?> commitSeek(AssignedQueue queue, long offset) {
        return commit(queue, offset, context.settings.broadcast() ? null : ContinuedPull.SEEK);
    }

    private CompletableFuture<?> commit(AssignedQueue queue, long offset, @Nullable String generation) {
        if (offset == AssignedQueue.UNKNOWN || !QueueLocks.mayConsume(context, queue)) {
            return queue.lastCommit.handle((done, failure) -> offset);
        }
        queue.committedOffset = offset;
        queue.committedNanos = context.nowNanos();
        queue.lastCommit = queue.lastCommit
                .handle((done, failure) -> offset)
                .thenCompose(value -> store.store(queue.id, value, generation));
        return queue.lastCommit;
    }

    /** Blocks; call it without the lock. */
    void close() {
        store.close();
    }
}
