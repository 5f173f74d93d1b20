package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The consumer's state of one queue. Guarded by the consumer's lock. */
final class AssignedQueue {
    static final long UNKNOWN = -1;

    final MessageQueue id;
    final Subscription subscription;

    /** Fetched, and not delivered yet. */
    private final Deque<PulledMessage> fetched = new ArrayDeque<>();
    /** Failed, and due for a local retry. */
    private final Deque<PulledMessage> retries = new ArrayDeque<>();
    /** Members of a failed batch, which are delivered again one by one. */
    private final Deque<PulledMessage> unbatched = new ArrayDeque<>();
    /** Offsets that were delivered and not acknowledged. */
    private final TreeSet<Long> unacknowledged = new TreeSet<>();

    private long pullOffset = UNKNOWN;
    private long bufferedBytes;

    /** Changes on each seek, which voids the responses and deliveries from before. */
    int epoch;
    /** Listener calls and send-backs in progress, of any epoch. */
    int running;
    /** Whether it is in the inbox's list of deliverable queues. */
    boolean listed;
    /** No longer assigned; it stays until running listeners finish and the offset is committed. */
    boolean revoked;

    boolean releasing;
    /** Whether the first lock request or offset lookup failed, so that startup should not wait for it. */
    boolean delayed;
    /** A pull, an offset lookup or the backoff after one is in progress. */
    boolean fetching;

    /** Changes when the request in progress is abandoned. */
    int fetchNumber;
    /** The broker of the last pull or offset lookup. */
    @Nullable
    String fetchAddress;

    /** Why the last pull or offset lookup failed; null if it succeeded. */
    @Nullable
    PharosException fetchFailure;

    /** Whether a broker has served a pull since the queue was assigned. */
    boolean hasPulled;

    /** Why the last lock request failed; null if the broker responded. */
    @Nullable
    PharosException lockFailure;

    /** The generation of the queue that the offsets refer to; null after a seek, and with Apache RocketMQ. */
    @Nullable
    String logId;

    /** The end of the queue in the last pull response. */
    long maxOffset = UNKNOWN;

    long lastPullNanos;
    boolean locking;
    boolean locked;
    long lockedNanos;
    long committedOffset = UNKNOWN;
    long committedNanos;
    CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);

    AssignedQueue(MessageQueue id, Subscription subscription) {
        this.id = id;
        this.subscription = subscription;
    }

    /** Drops everything fetched, and resumes at an offset, or with {@link #UNKNOWN} at the stored one. */
    void seek(long offset) {
        epoch++;
        fetchNumber++;
        fetched.clear();
        retries.clear();
        unbatched.clear();
        unacknowledged.clear();
        bufferedBytes = 0;
        fetching = false;
        pullOffset = offset;
        logId = null;
        if (offset != UNKNOWN) {
            // A reset replaces the stored offset, so reaching the previous commit again needs a new commit.
            committedOffset = UNKNOWN;
        }
    }

    void append(List<PulledMessage> messages, long nextOffset) {
        for (PulledMessage message : messages) {
            fetched.add(message);
            bufferedBytes += message.heapBytes();
        }
        pullOffset = nextOffset;
    }

    boolean isDeliverable(boolean ordered) {
        if (revoked || (ordered && running > 0)) {
            return false;
        }
        if (!retries.isEmpty()) {
            return true;
        }
        if (!unbatched.isEmpty()) {
            return !ordered || unbatched.getFirst().queueOffset() == unacknowledged.first();
        }
        return !fetched.isEmpty() && (!ordered || unacknowledged.isEmpty());
    }

    /** Takes the next message for a listener. It counts as buffered until it is acknowledged. */
    ListenerCall deliver() {
        Deque<PulledMessage> source = !retries.isEmpty() ? retries : !unbatched.isEmpty() ? unbatched : fetched;
        PulledMessage message = source.remove();
        unacknowledged.add(message.queueOffset());
        running++;
        return new ListenerCall(this, epoch, message);
    }

    /** Takes the messages for one listener call, which have equal marks. A message that has failed in this consumer is delivered alone. */
    List<ListenerCall> deliver(int max, Function<ReceivedMessage, ?> marks) {
        if (max == 1 || !retries.isEmpty() || !unbatched.isEmpty()) {
            return List.of(deliver());
        }
        List<ListenerCall> batch = new ArrayList<>();
        Object shared = marks.apply(fetched.element());
        while (batch.size() < max
                && !fetched.isEmpty()
                && marks.apply(fetched.element()).equals(shared)) {
            batch.add(deliver());
        }
        return batch;
    }

    void redeliverAlone(PulledMessage message) {
        unbatched.add(message);
    }

    void retry(PulledMessage message) {
        retries.add(message);
    }

    void acknowledge(PulledMessage message) {
        unacknowledged.remove(message.queueOffset());
        bufferedBytes -= message.heapBytes();
    }

    /** Hands messages to a poll until the list has {@code max}. They are acknowledged together, so only the first is tracked. */
    void drainTo(List<ReceivedMessage> polled, int max) {
        if (unacknowledged.isEmpty()) {
            unacknowledged.add(position());
        }
        while (polled.size() < max && !fetched.isEmpty()) {
            PulledMessage message = fetched.remove();
            bufferedBytes -= message.heapBytes();
            polled.add(message);
        }
    }

    void acknowledgePolled() {
        unacknowledged.clear();
    }

    long pullOffset() {
        return pullOffset;
    }

    /** The offset of the next message to deliver. */
    long position() {
        return fetched.isEmpty() ? pullOffset : fetched.getFirst().queueOffset();
    }

    /** The lowest offset that has not been processed: the one to commit. */
    long consumedOffset() {
        return unacknowledged.isEmpty() ? position() : unacknowledged.first();
    }

    boolean knowsLag() {
        return maxOffset != UNKNOWN && pullOffset != UNKNOWN && fetchFailure == null;
    }

    /** The messages from the lowest unprocessed one to the end of the queue. */
    long lag() {
        return Math.max(0, maxOffset - consumedOffset());
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    int bufferedMessages() {
        return fetched.size() + unacknowledged.size();
    }
}
