package io.pharos.broker.consume.pull;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.core.queue.LongPoll;
import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.store.Found;
import io.pharos.store.QueueName;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The long polls of pull consumers. Thread-safe. */
final class HeldPulls {
    /** A pull takes one more slot for each of this many characters in its subscription. */
    private static final int CHARS_PER_SLOT = 128;

    /** Response code FLOW_CONTROL: a pull is over a quota. Pull again; Apache RocketMQ's consumers do so in 20 ms. */
    private static final int FLOW_CONTROL = 215;

    /** Apache RocketMQ's push consumers commit with each pull, and otherwise every 5 s. A barrier may wait for just that commit. */
    private static final Duration MAX_HOLD_AT_BARRIER = Duration.ofMillis(500);

    private final LongPolls polls;
    private final LongPollQuota quota;
    private final PullReader reader;
    private final PacedReader paced;
    private final PullProgress progress;
    private final Clock clock;
    private final AtomicInteger size = new AtomicInteger();

    HeldPulls(LongPolls polls, LongPollQuota quota, PullReader reader, PullProgress progress, Clock clock) {
        this.polls = polls;
        this.quota = quota;
        this.reader = reader;
        paced = new PacedReader(reader, polls.source());
        this.progress = progress;
        this.clock = clock;
    }

    /** The slots that a pull takes while it waits, by the memory that it keeps. */
    static int slots(PullMessage request) {
        String subscription = request.subscription();
        return 1 + (subscription == null ? 0 : subscription.length() / CHARS_PER_SLOT);
    }

    int size() {
        return size.get();
    }

    /** Holds a pull until there is a message at or after an offset. */
    CompletionStage<Reply> hold(
            PullMessage request, QueueCaller caller, TagSelection tags, long offset, long deadlineNanos) {
        Held pull = create(request, caller, tags, offset, deadlineNanos);
        pull.register();
        return pull.response;
    }

    /** Whether a pull must wait for its group to be resumed. One after the end of its queue is redirected as ever. */
    boolean isWithheld(PullMessage request, long offset) {
        return polls.isPaused(request.consumerGroup()) && offset <= reader.maxOffset(request);
    }

    /** Holds a pull until its group is not paused, and its quota allows a read. */
    CompletionStage<Reply> holdForTurn(PullMessage request, QueueCaller caller, TagSelection tags, long deadlineNanos) {
        Held pull = create(request, caller, tags, request.queueOffset(), deadlineNanos);
        pull.hasBacklog = true;
        pull.wake();
        return pull.response;
    }

    /** Holds a pull while its group pops the queue. It gets no messages, so that its next pull is decided anew. */
    CompletionStage<Reply> holdForHandover(PullMessage request, QueueCaller caller, long deadlineNanos) {
        Held pull = create(request, caller, TagSelection.ALL, request.queueOffset(), deadlineNanos);
        pull.awaitsHandover = true;
        pull.register();
        return pull.response;
    }

    private Held create(PullMessage request, QueueCaller caller, TagSelection tags, long offset, long deadlineNanos) {
        if (!quota.hasRoomFor(caller.connection().id(), request.consumerGroup(), slots(request))) {
            // An empty response would make the consumer retry at once, in an endless loop.
            throw new RequestFailed(
                    ResponseCode.SYSTEM_BUSY,
                    "too many long polls on this broker, " + size.get()
                            + " of all consumers: no capacity for another one on this connection; "
                            + quota.holding(request.consumerGroup()));
        }
        return new Held(request, caller, tags, offset, deadlineNanos);
    }

    /** A group's offset in a queue was reset. */
    void reset(String group, QueueName queue) {
        polls.removeIf(queue, Held.class, held -> held.request.consumerGroup().equals(group))
                .forEach(Held::afterReset);
    }

    /** A topic's queues are gone. No pull stays, because it would receive a new topic's messages as those of the old generation. */
    void deleted(String topic) {
        for (QueueName queue : polls.queues()) {
            if (queue.topic().equals(topic)) {
                for (Held pull : polls.removeIf(queue, Held.class, held -> true)) {
                    if (!pull.isRedirectedBy(progress::decideAgain)) {
                        pull.release();
                    }
                }
            }
        }
    }

    private final class Held implements LongPoll {
        private final PullMessage request;
        private final QueueCaller caller;
        private final Connection connection;
        private final CompletableFuture<Reply> response = new CompletableFuture<>();

        private volatile long deadlineNanos;
        private volatile TagSelection tags;

        /** The first offset that it has not been offered. It advances over messages that the filter rejects. */
        private volatile long offset;

        private volatile @Nullable ReadPacer pacer;

        /** Whether it waits for its group's quota, and not for a message. */
        private volatile boolean throttled;

        private volatile boolean hasTurn;

        /** Whether it waits for its group to be resumed. */
        private volatile boolean paused;

        /** Whether it waits for its group's pops to leave the queue. */
        private volatile boolean awaitsHandover;

        /** Whether it was ever throttled. It then leaves it to the consumer to continue after filtered messages. */
        private volatile boolean hasBacklog;

        Held(PullMessage request, QueueCaller caller, TagSelection tags, long offset, long deadlineNanos) {
            this.request = request;
            this.caller = caller;
            connection = caller.connection();
            this.tags = tags;
            this.offset = offset;
            this.deadlineNanos = deadlineNanos;
        }

        void register() {
            QueueName queue = new QueueName(request.topic(), request.queueId());
            size.incrementAndGet();
            quota.acquire(connection.id(), request.consumerGroup(), slots(request));
            polls.add(queue, this);
            // An event between the read and the registration has not woken this pull.
            if (polls.isReleased() && polls.remove(queue, this)) {
                release();
            } else if (!awaitsHandover && isResetPending() && polls.remove(queue, this)) {
                afterReset();
            } else if (!awaitsHandover && !paused && (throttled ? hasTurn : hasUnread()) && polls.remove(queue, this)) {
                wake();
            }
        }

        private boolean hasUnread() {
            if (reader.maxOffset(request) == offset) {
                return false;
            }
            boolean isWaiting =
                    polls.source().isWaiting(request.consumerGroup(), request.topic(), request.queueId(), offset);
            if (isWaiting) {
                hasBacklog = true;
                if (request.has(PullMessage.COMMIT) && polls.source().hasBarriers(request.topic())) {
                    long now = clock.monotonicNanos();
                    deadlineNanos = now + Math.min(deadlineNanos - now, MAX_HOLD_AT_BARRIER.toNanos());
                }
            }
            return !isWaiting;
        }

        @Override
        public void removed() {
            size.decrementAndGet();
            quota.release(connection.id(), request.consumerGroup(), slots(request));
        }

        @Override
        public boolean isWokenBy(long nextOffset, OptionalLong lastTagsCode) {
            if (throttled || paused || awaitsHandover) {
                return false;
            }
            if (offset == nextOffset - 1
                    && lastTagsCode.isPresent()
                    && !tags.matches(lastTagsCode.getAsLong())
                    && !polls.source().hasBarriers(request.topic())) {
                offset = nextOffset;
            }
            return offset < nextOffset;
        }

        @Override
        public boolean isDue(long nowNanos) {
            return isOverdue(nowNanos)
                    || (paused && !polls.isPaused(request.consumerGroup()))
                    || (awaitsHandover && !progress.handover().mustWait(caller));
        }

        private boolean isOverdue(long nowNanos) {
            return nowNanos - deadlineNanos >= 0 || !connection.isOpen();
        }

        @Override
        public void wake() {
            if (endsWithoutQueue()) {
                return;
            }
            paused = isWithheld(request, offset);
            ReadPermit permit = paused ? null : permit();
            if (permit == null) {
                register();
                return;
            }
            read(permit, result -> {
                boolean isEmpty = result.status() == Found.Status.OFFSET_OVERFLOW_ONE
                        || (result.status() == Found.Status.NO_MATCHED_MESSAGE && !hasBacklog);
                if (isEmpty && !isOverdue(clock.monotonicNanos())) {
                    offset = result.next();
                    register();
                } else {
                    respond(result);
                }
            });
        }

        @Override
        public void expire(long nowNanos) {
            if (isOverdue(nowNanos)) {
                release();
            } else {
                wake();
            }
        }

        @Override
        public void release() {
            if (endsWithoutQueue() || (isResetPending() && isRedirectedBy(progress::decideAgain))) {
                return;
            }
            if (isWithheld(request, offset)) {
                try {
                    response.complete(reader.paused(request, connection));
                } catch (RequestFailed failure) {
                    response.completeExceptionally(failure);
                }
                return;
            }
            ReadPermit permit = permit();
            if (permit != null) {
                read(permit, this::respond);
            } else {
                response.complete(
                        Reply.failed(FLOW_CONTROL, Objects.requireNonNull(pacer).reject()));
            }
        }

        /** Responds without messages if its consumer does not have the queue, and returns whether it has done so. */
        private boolean endsWithoutQueue() {
            if (!awaitsHandover && !progress.handover().hasLost(caller)) {
                return false;
            }
            try {
                response.complete(reader.popped(request));
            } catch (RequestFailed failure) {
                response.completeExceptionally(failure);
            }
            return true;
        }

        /** Null if it must wait for its turn. */
        private @Nullable ReadPermit permit() {
            if (pacer == null) {
                ReadPacer created =
                        polls.limits().pacer(request.consumerGroup(), PacedReader.queueOf(request), this::takeTurn);
                if (created != null) {
                    CompletableFuture<?> unused = response.whenComplete((reply, failure) -> created.cancel());
                }
                pacer = created;
            }
            hasTurn = false;
            ReadPermit permit = paced.permit(pacer, request, offset);
            throttled = permit == null;
            if (permit == null) {
                hasBacklog = true;
            }
            return permit;
        }

        private void takeTurn() {
            hasTurn = true;
            if (polls.remove(PacedReader.queueOf(request), this)) {
                wake();
            }
        }

        private void respond(ReadResult result) {
            response.complete(reader.reply(request, caller, progress.handover(), result));
        }

        private boolean isResetPending() {
            return progress.findReset(caller.group(), caller.topic(), caller.queueId())
                    .isPresent();
        }

        void afterReset() {
            // The messages that it has passed may be those that a lane has handed back.
            offset = request.queueOffset();
            // A reset also repeats what pops have finished.
            tags = tags.skipping(null);
            if (!endsWithoutQueue() && (!isResetPending() || !isRedirectedBy(progress::decideAgain))) {
                wake();
            }
        }

        /** Has the pull decided again, and returns whether that has ended it. */
        boolean isRedirectedBy(BiFunction<PullMessage, QueueCaller, @Nullable Redirect> decision) {
            try {
                Redirect redirect = decision.apply(request, caller);
                if (redirect != null) {
                    response.complete(reader.redirected(request, connection, redirect));
                }
            } catch (RequestFailed | UncheckedIOException failure) {
                response.completeExceptionally(failure);
            }
            return response.isDone();
        }

        /** Never blocks, because the thread may be a producer's. */
        private void read(ReadPermit permit, Consumer<ReadResult> then) {
            try {
                ReadResult result = paced.readNow(request, offset, tags, permit);
                if (result != null) {
                    then.accept(result);
                    return;
                }
                CompletableFuture<?> unused = CompletableFuture.completedFuture(offset)
                        .thenComposeAsync(from -> paced.read(request, from, tags, permit), reader.executorFor(tags))
                        .thenAccept(then)
                        .exceptionally(failure -> {
                            response.completeExceptionally(failure);
                            return null;
                        });
            } catch (RuntimeException failure) {
                response.completeExceptionally(failure);
            }
        }
    }
}
