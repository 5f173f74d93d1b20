package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that the application polls. It fetches and stays in its group in the background.
 *
 * <p>Unless commits are manual, the messages of a poll count as consumed at the next poll, or when the polling thread closes
 * the consumer. Poll from one thread at a time; any thread may close it, which ends a waiting poll.
 */
public final class PollConsumer implements AutoCloseable {
    private static final int DEFAULT_MAX_MESSAGES = 500;

    private final GroupMember member;
    private final ConsumerContext context;
    private final Observer observer;
    private final Set<AssignedQueue> polledQueues = new HashSet<>();
    private @Nullable Thread pollingThread;

    PollConsumer(GroupMember member, Observer observer) {
        this.observer = observer;
        this.member = member;
        context = member.context;
    }

    /** Returns up to 500 messages as soon as there is one; none at the timeout. */
    public List<ReceivedMessage> poll(Duration timeout) {
        return poll(timeout, DEFAULT_MAX_MESSAGES);
    }

    /** Returns up to {@code maxMessages} as soon as there is one; none at the timeout. Each queue's messages are in order. */
    public List<ReceivedMessage> poll(Duration timeout, int maxMessages) {
        Arguments.inRange("maxMessages", maxMessages, 1, Integer.MAX_VALUE);
        List<ReceivedMessage> polled = context.guard.get(() -> {
            member.checkOpen();
            pollingThread = Thread.currentThread();
            acknowledgePolled();
            List<ReceivedMessage> messages = new ArrayList<>();
            AssignedQueue queue = member.inbox.take(TimeUnit.NANOSECONDS.convert(timeout));
            while (queue != null) {
                queue.drainTo(messages, maxMessages);
                polledQueues.add(queue);
                member.assignment.advance(queue);
                queue = messages.size() < maxMessages ? member.inbox.take(0) : null;
            }
            return Collections.unmodifiableList(messages);
        });
        observer.received(context.settings.group(), polled);
        return polled;
    }

    /** Replaces the queues of a consumer without subscriptions. It uses the group's offsets, but takes no part in rebalances. */
    public void assign(Collection<MessageQueue> queues) {
        context.guard.run(member::checkOpen);
        Arguments.require(
                context.settings.subscriptions().isEmpty(),
                "a consumer with subscriptions gets its queues from the group; leave out subscribe to assign queues");
        Map<String, List<MessageQueue>> byTopic = queues.stream()
                .map(context.client.namespace()::wrap)
                .collect(Collectors.groupingBy(queue -> Arguments.topic(queue.topic())));
        member.awaitRoutes(byTopic.keySet(), false);
        byTopic.forEach((topic, ids) -> ids.forEach(id -> Arguments.require(
                context.route(topic).readable().contains(id),
                id + " is not a readable queue; PharosClient.queues lists them")));
        context.guard.run(() -> context.routes
                .keySet()
                .forEach(topic -> member.assignment.assign(topic, byTopic.getOrDefault(topic, List.of()))));
        member.await(context.client.startTimeout(), member.assignment::isSettled);
    }

    /** The queues assigned to this consumer now. */
    public List<MessageQueue> assignment() {
        return context.guard.get(member.assignment::current);
    }

    /** The queues whose last fetch failed, with the cause. They are retried; meanwhile an empty poll does not mean an empty topic. */
    public Map<MessageQueue, PharosException> fetchFailures() {
        Map<MessageQueue, PharosException> failures = new TreeMap<>();
        context.guard.run(() -> context.queues.forEach((id, queue) -> {
            if (queue.fetchFailure != null) {
                failures.put(context.client.namespace().unwrap(id), queue.fetchFailure);
            }
        }));
        return failures;
    }

    /** The next poll resumes at this offset. The broker corrects an offset outside the queue. */
    public void seek(MessageQueue queue, long offset) {
        Arguments.require(offset >= 0, "an offset cannot be negative; use a StartPosition for the ends of a queue");
        context.guard.run(() -> member.fetcher.seek(member.assigned(queue), offset));
    }

    /** The next poll resumes at the queue's start, its end, or a time. */
    public void seek(MessageQueue queue, StartPosition position) {
        seek(queue, Futures.join(context.guard.get(() -> member.offsets.lookUp(member.assigned(queue).id, position))));
    }

    /** The offset at which the next poll resumes. */
    public long position(MessageQueue queue) {
        if (!member.await(
                context.client.startTimeout(), () -> member.assigned(queue).position() != AssignedQueue.UNKNOWN)) {
            throw member.failure("the start offset of " + queue + " is not known yet; check its broker");
        }
        return context.guard.get(() -> member.assigned(queue).position());
    }

    /** Commits the position of every assigned queue, and waits until it is stored. */
    public void commit() {
        Futures.join(context.guard.get(() -> {
            member.checkOpen();
            acknowledgePolled();
            return Futures.all(context.queues.values().stream()
                    .map(member.offsets::commitIfChanged)
                    .toList());
        }));
    }

    /**
     * Commits an offset, and waits until it is stored. Needs {@link ConsumerBuilder#manualCommit}.
     *
     * @param offset of the next message to consume: the last processed offset plus 1
     */
    public void commit(MessageQueue queue, long offset) {
        Arguments.require(
                !context.settings.autoCommit(),
                "the automatic commit would overwrite this offset; set manualCommit, or seek");
        Arguments.require(offset >= 0, "an offset cannot be negative");
        CompletableFuture<?> stored = context.guard.get(() -> member.offsets.commit(member.assigned(queue), offset));
        Futures.join(stored);
    }

    /** Commits unless commits are manual, and unregisters at every broker. */
    @Override
    public void close() {
        context.guard.run(() -> {
            // If another thread closes, the polling thread may still be processing its last messages.
            if (Thread.currentThread().equals(pollingThread)) {
                acknowledgePolled();
            }
        });
        member.close();
        context.client.children().remove(this);
    }

    private void acknowledgePolled() {
        polledQueues.forEach(AssignedQueue::acknowledgePolled);
        polledQueues.clear();
    }
}
