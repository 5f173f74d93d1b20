package io.pharos.broker.admin.handler;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.message.Records;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds where the messages begin that a group's running consumers subscribe to. Apache RocketMQ's lite pull consumer commits
 * only after a message that matches, so its offset stays before the others. An instance serves one scan on one thread.
 */
final class SubscribedBacklog {
    private static final int MAX_READS = 256;

    private final MessageStore store;
    private final SqlFilters filters;
    private final Clock clock;
    private final Function<String, @Nullable ConsumerGroup> pulling;

    /** Clients decide what an SQL92 filter costs. After this time, the remaining messages count as matches. */
    private long sqlNanosLeft = Duration.ofSeconds(2).toNanos();

    /** {@code pulling} gives null for a group that is offline or pops. */
    SubscribedBacklog(
            MessageStore store, SqlFilters filters, Clock clock, Function<String, @Nullable ConsumerGroup> pulling) {
        this.store = store;
        this.filters = filters;
        this.clock = clock;
        this.pulling = pulling;
    }

    /** One read, which returns an offset before which no message matches. It returns {@code from} if it can skip none. */
    private interface Skip {
        long from(long from) throws IOException;
    }

    /** The queues of a topic without the messages before their first match, and without the queues that have none. */
    List<Queue> fromFirstMatch(String name, String topic, List<Queue> queues) throws IOException {
        ConsumerGroup group = pulling.apply(name);
        List<TagSelection> tags = new ArrayList<>();
        Set<String> expressions = new HashSet<>();
        for (Member member : group == null ? List.<Member>of() : group.members()) {
            Subscription subscription = member.subscriptions().get(topic);
            if (subscription != null && subscription.expressionType().equals(Subscription.SQL92)) {
                expressions.add(subscription.expression());
            } else if (subscription != null) {
                tags.add(member.subscribed(topic).tags());
            }
        }
        TagSelection byTags = TagSelection.anyOf(tags);
        if (tags.isEmpty() ? expressions.isEmpty() : byTags.isAll()) {
            return queues;
        }
        List<Queue> matching = new ArrayList<>();
        for (Queue queue : queues) {
            long first =
                    tags.isEmpty() ? queue.max() : firstMatch(queue, queue.max(), from -> skip(queue, from, byTags));
            for (String expression : expressions) {
                first = firstMatch(queue, first, from -> skipBySql(queue, from, expression));
            }
            long unconsumed = Math.min(queue.unconsumed(), queue.max() - first);
            if (unconsumed > 0) {
                matching.add(new Queue(
                        queue.topic(), queue.queueId(), queue.state(), queue.min(), queue.max(), first, unconsumed, 0));
            }
        }
        return matching;
    }

    /** No message before the result matches. It is at most {@code limit}. */
    private static long firstMatch(Queue queue, long limit, Skip skip) throws IOException {
        long offset = queue.first();
        for (int reads = 0; reads < MAX_READS && offset < limit; reads++) {
            long next = skip.from(offset);
            if (next <= offset) {
                break;
            }
            offset = next;
        }
        return Math.min(offset, limit);
    }

    private long skip(Queue queue, long from, TagFilter filter) throws IOException {
        Found found = store.read(queue.topic(), queue.queueId(), from, 1, 1, filter);
        try {
            return switch (found.status()) {
                case FOUND -> Records.of(found.buffers().get(0)).get(0).queueOffset();
                case NO_MATCHED_MESSAGE -> found.next();
                default -> from;
            };
        } finally {
            found.release();
        }
    }

    /** Reads on the filter threads. It skips nothing if they are busy, or if the expression is invalid. */
    private long skipBySql(Queue queue, long from, String expression) {
        if (sqlNanosLeft <= 0) {
            return from;
        }
        long startNanos = clock.monotonicNanos();
        FutureTask<Long> read =
                new FutureTask<>(() -> skip(queue, from, filters.forRead(queue.topic(), topic -> expression)));
        try {
            filters.executor().execute(read);
            return read.get(sqlNanosLeft, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | RejectedExecutionException | TimeoutException unknown) {
            return from;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return from;
        } finally {
            sqlNanosLeft -= clock.monotonicNanos() - startNanos;
        }
    }
}
