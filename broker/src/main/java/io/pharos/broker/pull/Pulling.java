package io.pharos.broker.pull;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.filter.internal.SqlFilters;
import io.pharos.broker.queue.internal.LocalQueues;
import io.pharos.broker.queue.internal.LongPollQuota;
import io.pharos.broker.queue.internal.LongPolls;
import io.pharos.broker.queue.internal.ReadResult;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.store.ArrivalListener;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves pulls: checks them, applies the offset rules, and responds at once or when a message arrives. Each member's pulls
 * are filtered by its own subscription. Thread-safe. Source of the codes: Apache RocketMQ's {@code PullMessageProcessor}.
 */
public final class Pulling implements ArrivalListener {
    private static final Duration EARLY_CHECK_PERIOD = Duration.ofMillis(250);
    private static final int RETAINED_PER_PULL = 600;
    private static final Duration MAX_HOLD = Duration.ofMinutes(2);

    /** Apache RocketMQ's clients wait for 30 s, so a read that has queued for longer than this would be for nobody. */
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(20);

    private final MessageStore store;
    private final PullRules rules;
    private final Progress progress;

    private volatile PullSettings settings;
    private final Clock clock;
    private final Executor disk;
    private final SqlFilters filters;
    private final LongPolls polls;
    private final PullReader reader;
    private final HeldPulls held;
    private final EarlyPulls early;

    /**
     * Reads from a store; nothing is held before {@link #start}.
     *
     * @param observer is told of what was given out
     * @param disk waits for old messages; what it refuses is answered as the dispatcher answers that
     */
    public Pulling(
            MessageStore store,
            PullRules rules,
            Progress progress,
            PullSettings settings,
            Clock clock,
            PullObserver observer,
            Executor disk) {
        this(store, rules, progress, settings, clock, observer, disk, new SqlFilters(disk, clock));
    }

    /** The same with SQL92 filters. */
    public Pulling(
            MessageStore store,
            PullRules rules,
            Progress progress,
            PullSettings settings,
            Clock clock,
            PullObserver observer,
            Executor disk,
            SqlFilters filters) {
        this(
                store,
                rules,
                progress,
                settings,
                clock,
                observer,
                disk,
                filters,
                new LongPolls(new LocalQueues(store), clock));
    }

    /** The same with a registry that it shares with pop. Not part of the public API. */
    public Pulling(
            MessageStore store,
            PullRules rules,
            Progress progress,
            PullSettings settings,
            Clock clock,
            PullObserver observer,
            Executor disk,
            SqlFilters filters,
            LongPolls polls) {
        this.filters = filters;
        this.polls = polls;
        this.store = store;
        this.rules = rules;
        this.progress = progress;
        this.settings = settings;
        this.clock = clock;

        this.disk = disk;
        LongPollQuota quota = polls.newQuota("waiting_pulls", settings.mostWaiting(), RETAINED_PER_PULL);
        reader = new PullReader(polls.source(), progress, observer, filters, disk, clock);
        held = new HeldPulls(polls, quota, reader, this::elsewhere, clock);
        early = new EarlyPulls(quota);
    }

    /** Applies changed settings to later pulls. The limit on long polls stays as it is. */
    public void configure(PullSettings next) {
        settings = next;
        rules.configure(next);
    }

    /** Answers pulls that have been held long enough from now on. */
    public void start(Scheduler scheduler) {
        polls.start(scheduler);
        Scheduler.Cancellation unused = scheduler.every(EARLY_CHECK_PERIOD, this::resumeEarlyPulls);
    }

    /** Who may read what. */
    public PullRules rules() {
        return rules;
    }

    /** Pulls that are held now. */
    public int waiting() {
        return held.size() + early.size();
    }

    /** Answers PULL_MESSAGE and LITE_PULL_MESSAGE. */
    public CompletionStage<Reply> pull(PullMessage request, Exchange exchange) {
        try {
            String logId = request.has(PullMessage.BULK) ? progress.logId() : null;
            return logId == null ? begin(request, exchange) : beginInLog(request, exchange, logId);
        } catch (RequestFailed refusal) {
            throw noted(request, exchange.connection(), refusal);
        }
    }

    /** Moves back a consumer whose position comes from a log that was longer than this one, because new messages reuse its offsets. */
    private CompletionStage<Reply> beginInLog(PullMessage request, Exchange exchange, String logId) {
        String earlier = exchange.command().ext().get(ContinuedPull.LOG_ID);
        CompletionStage<Reply> response = earlier == null || earlier.equals(logId)
                ? begin(request, exchange)
                : offload(disk, request, exchange.connection(), () -> {
                    rules.check(request, store);
                    long intactTo = progress.intactTo(request.topic(), request.queueId());
                    return request.queueOffset() > intactTo
                            ? CompletableFuture.completedFuture(reader.moved(request, intactTo))
                            : begin(request, exchange);
                });
        return response.thenApply(reply -> new Reply(
                reply.code(), reply.remark(), ContinuedPull.withLogId(reply.ext(), logId), reply.body(), reply.lent()));
    }

    private RequestFailed noted(PullMessage request, Connection connection, RequestFailed refusal) {
        // Who has gone while his pull waited is not kept from anything.
        if (connection.isOpen()) {
            progress.refused(
                    request.consumerGroup(), request.topic(), request.queueId(), connection.id(), refusal.remark());
        }
        return refusal;
    }

    private CompletionStage<Reply> begin(PullMessage request, Exchange exchange) {
        rules.check(request, store);
        progress.asked(
                request.consumerGroup(),
                request.topic(),
                request.queueId(),
                exchange.connection().id());
        PullGroups.Subscribed subscribed = rules.subscribed(request, exchange.connection());
        if (rules.isEarly(request, subscribed)) {
            long holdMillis = holdMillis(request);
            Connection connection = exchange.connection();
            if (holdMillis > 0 && !polls.isReleased() && early.hasRoomFor(request, connection.id())) {
                return awaitHeartbeat(request, connection, deadline(holdMillis));
            }
        }
        return pull(request, exchange.connection(), subscribed);
    }

    private boolean isEarly(EarlyPulls.Early pull) {
        return rules.isEarly(pull.request(), rules.subscribed(pull.request(), pull.connection()));
    }

    private CompletionStage<Reply> awaitHeartbeat(PullMessage request, Connection connection, long deadlineNanos) {
        EarlyPulls.Early pull = new EarlyPulls.Early(request, connection, deadlineNanos, new CompletableFuture<>());
        early.add(pull);
        // A heartbeat that came between the look and the entry has woken nobody.
        if ((polls.isReleased() || !isEarly(pull)) && early.take(pull)) {
            pullAfterAll(pull);
        }
        return pull.answer();
    }

    /**
     * A client has said what it subscribes, or that this is as before.
     *
     * @return whether it pulls by what it has not said all the same
     */
    public boolean subscribed(Connection connection) {
        early.take(connection.id(), pull -> !isEarly(pull)).forEach(this::pullAfterAll);
        return early.isAny(connection.id());
    }

    private void pullAfterAll(EarlyPulls.Early pull) {
        // It has waited for a part of the time that its client gives it.
        long leftNanos = Math.max(0, pull.deadlineNanos() - clock.monotonicNanos());
        PullMessage request = pull.request().suspendedFor(TimeUnit.NANOSECONDS.toMillis(leftNanos));
        Connection connection = pull.connection();
        CompletableFuture<Reply> answer = pull.answer();
        try {
            CompletionStage<Reply> unused = pull(request, connection, rules.subscribed(request, connection))
                    .whenComplete((reply, failure) -> {
                        if (failure == null) {
                            answer.complete(reply);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    });
        } catch (RequestFailed refusal) {
            answer.completeExceptionally(noted(request, connection, refusal));
        } catch (RuntimeException failure) {
            // Others wait behind it, and this one for an answer.
            answer.completeExceptionally(failure);
        }
    }

    private CompletionStage<Reply> pull(
            PullMessage request, Connection connection, PullGroups.@Nullable Subscribed subscribed) {
        TagSelection tags = rules.selectionOf(request, connection, subscribed, filters);
        // The first look into a queue's files takes the disk, and a commit looks too.
        return polls.source().isUnopened(request.topic(), request.queueId())
                ? offload(disk, request, connection, () -> pullOpened(request, connection, subscribed, tags))
                : pullOpened(request, connection, subscribed, tags);
    }

    private CompletionStage<Reply> pullOpened(
            PullMessage request, Connection connection, PullGroups.@Nullable Subscribed subscribed, TagSelection tags) {
        boolean isSharing = subscribed != null && subscribed.sharing();
        if (isSharing) {
            progress.resume(request.consumerGroup(), request.topic(), request.queueId(), request.queueOffset());
        }
        if (request.has(PullMessage.COMMIT)) {
            progress.commit(
                    request.consumerGroup(),
                    request.topic(),
                    request.queueId(),
                    request.commitOffset(),
                    connection.id());
        }
        OptionalLong elsewhere = elsewhere(request);
        if (elsewhere.isPresent()) {
            if (!isSharing && request.queueOffset() < elsewhere.getAsLong()) {
                // A consumer that can seek is notified once. If it asks again, it rewinds on purpose.
                progress.endReset(request.consumerGroup(), request.topic(), request.queueId());
            }
            return CompletableFuture.completedFuture(reader.moved(request, elsewhere.getAsLong()));
        }
        if (!isSharing) {
            progress.seek(request.consumerGroup(), request.topic(), request.queueId(), request.queueOffset());
        } else {
            // Another member may have consumed the queue meanwhile, for example while this one was frozen.
            long consumed = progress.find(request.consumerGroup(), request.topic(), request.queueId())
                    .orElse(0);
            if (request.queueOffset() < consumed
                    && consumed <= reader.maxOffset(request)
                    && progress.isStale(
                            request.consumerGroup(),
                            request.topic(),
                            request.queueId(),
                            request.queueOffset(),
                            connection.id())) {
                progress.pulled(
                        request.consumerGroup(),
                        request.topic(),
                        request.queueId(),
                        consumed,
                        consumed,
                        connection.id());
                return CompletableFuture.completedFuture(
                        reader.at(request, consumed, ResponseCode.PULL_RETRY_IMMEDIATELY, "CONSUMED_MEANWHILE"));
            }
        }
        return read(request, connection, tags);
    }

    private CompletionStage<Reply> read(PullMessage request, Connection connection, TagSelection tags) {
        ReadResult result = reader.readNow(request, request.queueOffset(), tags);
        return result != null
                ? respond(request, connection, tags, result)
                : offload(
                        reader.executorFor(tags),
                        request,
                        connection,
                        () -> reader.read(request, request.queueOffset(), tags)
                                .thenCompose(read -> respond(request, connection, tags, read))
                                .whenComplete((reply, failure) -> {
                                    if (failure != null && failure.getCause() instanceof RequestFailed refusal) {
                                        noted(request, connection, refusal);
                                    }
                                }));
    }

    /**
     * Where a group was put that a pull does not go on at. It is told until a pull follows: an answer may be lost, and stock
     * consumers of 4.9 commit for 10 s what was before.
     */
    private OptionalLong elsewhere(PullMessage request) {
        OptionalLong reset = progress.findReset(request.consumerGroup(), request.topic(), request.queueId());
        if (reset.isPresent() && reset.getAsLong() == request.queueOffset()) {
            progress.endReset(request.consumerGroup(), request.topic(), request.queueId());
            return OptionalLong.empty();
        }
        return reset;
    }

    /** A group's offsets in queues of a topic were reset. Its waiting pulls are notified. */
    public void reset(String group, String topic, Set<Integer> queueIds) {
        queueIds.forEach(queueId -> held.reset(group, new QueueName(topic, queueId)));
    }

    /** A topic's queues are gone. Its waiting pulls are sent to the start of a new topic of that name. */
    public void deleted(String topic) {
        held.deleted(topic);
    }

    /** Whoever else is served by the event loop that this pull came on must not wait for the disk or a filter. */
    private CompletionStage<Reply> offload(
            Executor executor, PullMessage request, Connection connection, Supplier<CompletionStage<Reply>> answer) {
        long since = clock.monotonicNanos();
        return CompletableFuture.supplyAsync(
                        () -> {
                            long waited = clock.monotonicNanos() - since;
                            try {
                                if (!connection.isOpen() || waited > DISK_TIMEOUT.toNanos()) {
                                    throw new RequestFailed(
                                            ResponseCode.SYSTEM_BUSY,
                                            "too many consumers ask for old messages or use slow filters; reads are behind by "
                                                    + waited / 1_000_000 + " ms");
                                }
                                return answer.get();
                            } catch (RequestFailed refusal) {
                                throw noted(request, connection, refusal);
                            }
                        },
                        executor)
                .thenCompose(Function.identity());
    }

    private CompletionStage<Reply> respond(
            PullMessage request, Connection connection, TagSelection tags, ReadResult result) {
        long holdMillis = holdMillis(request);
        boolean nothing =
                PullReader.responseCode(result.status(), request.queueOffset()) == ResponseCode.PULL_NOT_FOUND;
        return nothing && holdMillis > 0 && !polls.isReleased()
                ? held.hold(request, connection, tags, result.next(), deadline(holdMillis))
                : CompletableFuture.completedFuture(reader.reply(request, connection, result));
    }

    private long holdMillis(PullMessage request) {
        if (!request.has(PullMessage.SUSPEND)) {
            return 0;
        }
        return settings.longPolling()
                ? Math.min(request.suspendMillis(), MAX_HOLD.toMillis())
                : settings.shortPollingMillis();
    }

    private long deadline(long holdMillis) {
        return clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(holdMillis);
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        polls.arrived(topic, queueId, nextOffset);
    }

    private void resumeEarlyPulls() {
        long now = clock.monotonicNanos();
        // A consumer that was taken for lost is a member again without a heartbeat.
        early.take(pull -> now - pull.deadlineNanos() >= 0 || !pull.connection().isOpen() || !isEarly(pull))
                .forEach(this::pullAfterAll);
    }

    /** Responds to all long polls and holds none any more, because the broker stops. */
    public void releaseAll() {
        polls.releaseAll();
        early.take(pull -> true).forEach(this::pullAfterAll);
    }
}
