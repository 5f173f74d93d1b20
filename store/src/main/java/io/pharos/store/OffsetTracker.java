package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.store.log.CommitLog;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.replica.AckPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how far the log is stored, replicated and confirmed. It alone makes messages readable and acknowledges appends.
 * Thread-safe; futures and listeners run outside its lock.
 */
final class OffsetTracker {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetTracker.class);

    private final CommitLog log;
    private final boolean syncFlush;
    private final Clock clock;
    private final ArrivalListener arrivals;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    // Guarded by this. The deques are in log order.
    private final Set<ConsumeQueue> unpublished = new LinkedHashSet<>();
    private final Deque<Pending> awaitingWrite = new ArrayDeque<>();
    private final Deque<Pending> awaitingAck = new ArrayDeque<>();
    /** Stored but not yet readable, under {@link AckPolicy#REPLICATED}. */
    private final Deque<Write> awaitingReplicas = new ArrayDeque<>();

    private AckPolicy policy = AckPolicy.LOCAL;
    private Duration replicaTimeout = Duration.ZERO;
    private long replicated;
    /** Up to here the replicas took too long, so reads no longer wait for them. */
    private long overdue;

    private volatile long stored;
    private volatile boolean listenerFailed;

    OffsetTracker(CommitLog log, boolean syncFlush, Clock clock, ArrivalListener arrivals) {
        this.log = log;
        this.syncFlush = syncFlush;
        this.clock = clock;
        this.arrivals = arrivals;
        stored = log.end();
    }

    private record Pending(Appended result, CompletableFuture<Appended> future, long sinceNanos) {
        long end() {
            return result.endOffset();
        }
    }

    /** Ends at a record boundary, which the offset that an Apache RocketMQ slave reports need not. */
    private record Write(long end, long sinceNanos) {}

    long stored() {
        return stored;
    }

    void onAdvance(Runnable listener) {
        listeners.add(listener);
    }

    /** Registers a queue with new entries, before they are reported as stored. */
    synchronized void track(ConsumeQueue queue) {
        unpublished.add(queue);
    }

    /** Registers an append, in log order, before it is reported as stored. */
    synchronized CompletableFuture<Appended> track(ConsumeQueue queue, Appended result, boolean wait) {
        unpublished.add(queue);
        boolean needsAck = policy == AckPolicy.CONFIRMED || (wait && (syncFlush || policy != AckPolicy.LOCAL));
        if (!needsAck && !syncFlush) {
            return CompletableFuture.completedFuture(result);
        }
        Pending pending = new Pending(result, new CompletableFuture<>(), clock.monotonicNanos());
        (needsAck ? awaitingAck : awaitingWrite).add(pending);
        return pending.future;
    }

    /** What an append that ends at a readable offset would report now. */
    synchronized Appended.Outcome outcomeAt(long end) {
        if (policy == AckPolicy.LOCAL || policy == AckPolicy.CONFIRMED || end <= replicated) {
            return Appended.Outcome.COMPLETE;
        }
        return policy == AckPolicy.REPLICAS_MISSING
                ? Appended.Outcome.REPLICA_MISSING
                : Appended.Outcome.REPLICA_TIMEOUT;
    }

    /** The page cache has the log up to an offset; a synchronous flush follows. */
    void writtenTo(long offset) {
        pollTo(awaitingWrite, offset).forEach(pending -> pending.future.complete(pending.result));
    }

    /** The log is written up to an offset, and flushed if the flush is synchronous. */
    void storedTo(long offset) {
        advance(offset, 0);
    }

    void replicatedTo(long offset) {
        advance(0, offset);
    }

    void policy(AckPolicy next, Duration timeout) {
        synchronized (this) {
            policy = next;
            replicaTimeout = timeout;
        }
        advance(0, 0);
    }

    private void advance(long storedOffset, long replicatedOffset) {
        List<ConsumeQueue> published = List.of();
        List<Pending> acknowledged;
        boolean missing;
        boolean advanced;
        synchronized (this) {
            advanced = storedOffset > stored;
            stored = Math.max(stored, Math.min(storedOffset, log.end()));
            replicated = Math.max(replicated, Math.min(replicatedOffset, log.end()));
            long everywhere = Math.min(stored, replicated);
            if (advanced && policy == AckPolicy.REPLICATED) {
                awaitingReplicas.add(new Write(stored, clock.monotonicNanos()));
            }
            boolean waits = policy == AckPolicy.CONFIRMED || policy == AckPolicy.REPLICATED;
            acknowledged = pollTo(awaitingAck, waits ? everywhere : stored);
            long confirmed = readableTo(everywhere, acknowledged);
            if (confirmed > log.confirmed()) {
                log.confirmedTo(confirmed);
                published = publish(confirmed);
                advanced = true;
            }
            missing = policy == AckPolicy.REPLICAS_MISSING;
        }
        for (Pending pending : acknowledged) {
            pending.future.complete(missing ? pending.result.as(Appended.Outcome.REPLICA_MISSING) : pending.result);
        }
        if (advanced) {
            listeners.forEach(Runnable::run);
        }
        published.forEach(this::notifyArrival);
    }

    private long readableTo(long everywhere, List<Pending> acknowledged) {
        if (policy != AckPolicy.REPLICATED) {
            awaitingReplicas.clear();
            return policy == AckPolicy.CONFIRMED ? everywhere : stored;
        }
        long end = acknowledged.isEmpty() ? 0 : acknowledged.getLast().end();
        while (!awaitingReplicas.isEmpty() && awaitingReplicas.getFirst().end <= Math.max(everywhere, overdue)) {
            end = Math.max(end, awaitingReplicas.removeFirst().end);
        }
        return Math.max(end, overdue);
    }

    private List<ConsumeQueue> publish(long confirmed) {
        List<ConsumeQueue> published = new ArrayList<>(unpublished.size());
        for (Iterator<ConsumeQueue> all = unpublished.iterator(); all.hasNext(); ) {
            ConsumeQueue queue = all.next();
            try {
                if (!queue.isDeleted() && queue.publishBefore(confirmed)) {
                    published.add(queue);
                }
                if (queue.isDeleted() || queue.readable() == queue.next()) {
                    all.remove();
                }
            } catch (IOException failure) {
                LOG.error("consume queue read failed, delivery is delayed queue=[{}]", queue.name(), failure);
            }
        }
        return published;
    }

    private synchronized List<Pending> pollTo(Deque<Pending> waiting, long offset) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Pending> reached = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.getFirst().end() <= offset) {
            reached.add(waiting.removeFirst());
        }
        return reached;
    }

    private synchronized List<Pending> remove(Predicate<Pending> which) {
        List<Pending> removed = Stream.concat(awaitingWrite.stream(), awaitingAck.stream())
                .filter(which)
                .toList();
        awaitingWrite.removeIf(which);
        awaitingAck.removeIf(which);
        return removed;
    }

    private void notifyArrival(ConsumeQueue queue) {
        try {
            arrivals.arrived(queue.name().topic(), queue.name().queueId(), queue.readable());
        } catch (RuntimeException failure) {
            if (!listenerFailed) {
                LOG.error("arrival listener failed, delivery may be delayed queue=[{}]", queue.name(), failure);
            }
            listenerFailed = true;
        }
    }

    /** Completes the appends that have waited too long. Their records stay in the log. */
    void expire(Duration flushTimeout) {
        long now = clock.monotonicNanos();
        List<Pending> expired;
        long local;
        boolean strict;
        synchronized (this) {
            local = stored;
            strict = policy == AckPolicy.CONFIRMED;
            expired = remove(pending ->
                    now - pending.sinceNanos >= (pending.end() > local ? flushTimeout : replicaTimeout).toNanos());
            if (policy == AckPolicy.REPLICATED) {
                overdue = LongStream.concat(
                                expired.stream().mapToLong(Pending::end).filter(end -> end <= local),
                                awaitingReplicas.stream()
                                        .takeWhile(write -> now - write.sinceNanos >= replicaTimeout.toNanos())
                                        .mapToLong(Write::end))
                        .reduce(overdue, Math::max);
            }
        }
        advance(0, 0);
        for (Pending pending : expired) {
            if (strict) {
                pending.future.completeExceptionally(new StoreRefused(
                        StoreRefused.Reason.UNAVAILABLE,
                        "the replicas did not confirm the message in time; it may still be delivered. Send it again"));
            } else {
                pending.future.complete(pending.result.as(
                        pending.end() > local ? Appended.Outcome.FLUSH_TIMEOUT : Appended.Outcome.REPLICA_TIMEOUT));
            }
        }
    }

    /** Fails the waiting appends that end after an offset. */
    void failAfter(long offset, StoreRefused why) {
        remove(pending -> pending.end() > offset).forEach(pending -> pending.future.completeExceptionally(why));
    }

    /** Hides the messages from an offset on, which are in the given queues, until they are confirmed again. */
    synchronized void unconfirm(long offset, Collection<ConsumeQueue> queues) throws IOException {
        replicated = Math.min(replicated, offset);
        log.confirmedTo(Math.min(log.confirmed(), offset));
        for (ConsumeQueue queue : queues) {
            if (queue.hasMessageFrom(offset)) {
                unpublished.add(queue);
                queue.publish(Math.min(queue.readable(), queue.endBefore(offset)));
            }
        }
    }

    /**
     * Does {@link #unconfirm} and {@link #reset} in one step, so that no other thread confirms the messages again.
     * Returns false, without the reset, if the hidden messages still have readers.
     */
    synchronized boolean tryRewind(long offset, Collection<ConsumeQueue> queues, BooleanSupplier hasReaders)
            throws IOException {
        unconfirm(offset, queues);
        if (hasReaders.getAsBoolean()) {
            return false;
        }
        reset(offset);
        return true;
    }

    /** The log ends at another offset, after a truncation or a new start. */
    synchronized void reset(long end) {
        stored = end;
        log.confirmedTo(Math.min(log.confirmed(), end));
        replicated = Math.min(replicated, end);
        overdue = 0;
        awaitingReplicas.clear();
    }
}
