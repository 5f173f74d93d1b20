package io.pharos.broker.consume.pull;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.PullGroups;
import io.pharos.broker.client.stats.PullObserver;
import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.position.Redirect;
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
    static final String TOOLS_GROUP = "TOOLS_CONSUMER";

    /** Set by Apache RocketMQ's lite pull consumers. Those of 4.9 send it in an ordinary pull. */
    private static final int LITE_PULL_FLAG = 0x10;

    private static final int RETAINED_PER_PULL = 600;
    private static final Duration MAX_HOLD = Duration.ofMinutes(2);

    /** Apache RocketMQ's clients wait for 30 s, so a read that has queued for longer than this would be wasted. */
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(20);

    private final MessageStore store;
    private final PullRules rules;
    private final PullProgress progress;

    private volatile PullSettings settings;
    private final Clock clock;
    private final Executor disk;
    private final SqlFilters filters;
    private final LongPolls polls;
    private final PullReader reader;
    private final PacedReader paced;
    private final HeldPulls held;
    private final EarlyPulls early;

    /**
     * Creates the service. Long polls do not expire before {@link #start}.
     *
     * @param observer notified of delivered messages
     * @param disk runs reads of old messages; a task that it rejects gets the dispatcher's usual response
     */
    public Pulling(
            MessageStore store,
            PullRules rules,
            PullProgress progress,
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
        paced = new PacedReader(reader, polls.source());
        held = new HeldPulls(polls, quota, reader, progress, clock);
        early = new EarlyPulls(quota);
    }

    /** Applies changed settings to later pulls. The limit on long polls stays as it is. */
    public void configure(PullSettings next) {
        settings = next;
        rules.configure(next);
    }

    /** Starts the timers that respond to expired long polls. */
    public void start(Scheduler scheduler) {
        polls.start(scheduler);
        Scheduler.Cancellation unused = scheduler.every(EARLY_CHECK_PERIOD, this::resumeEarlyPulls);
    }

    /** The permission and subscription checks. */
    public PullRules rules() {
        return rules;
    }

    /** The number of pulls that are waiting now. */
    public int waiting() {
        return held.size() + early.size();
    }

    /** Handles PULL_MESSAGE and LITE_PULL_MESSAGE. */
    public CompletionStage<Reply> pull(PullMessage request, Exchange exchange) {
        try {
            PullMessage limited = PacedReader.withinBurst(request, exchange.credential(), polls.limits());
            if (!request.has(PullMessage.BULK)) {
                return begin(limited, exchange, null);
            }
            String sent = exchange.command().ext().get(ContinuedPull.LOG_ID);
            // Read before the messages, so that a break in between makes the consumer repeat them.
            String current = progress.generation(request.topic(), sent);
            if (current == null) {
                return begin(limited, exchange, ContinuedPull.DELIBERATE);
            }
            return begin(limited, exchange, sent == null ? ContinuedPull.DELIBERATE : sent)
                    .thenApply(reply -> new Reply(
                            reply.code(),
                            reply.remark(),
                            ContinuedPull.withLogId(reply.ext(), current),
                            reply.body(),
                            reply.lent()));
        } catch (RequestFailed refusal) {
            throw recordRefusal(request, exchange.connection(), refusal);
        }
    }

    private RequestFailed recordRefusal(PullMessage request, Connection connection, RequestFailed refusal) {
        // A consumer that disconnected while its pull waited is not blocked by the rejection.
        if (connection.isOpen()) {
            progress.refused(
                    request.consumerGroup(), request.topic(), request.queueId(), connection.id(), refusal.remark());
        }
        return refusal;
    }

    private CompletionStage<Reply> begin(PullMessage request, Exchange exchange, @Nullable String generation) {
        rules.check(request, store);
        progress.asked(
                request.consumerGroup(),
                request.topic(),
                request.queueId(),
                exchange.connection().id());
        PullGroups.Subscribed subscribed = rules.subscribed(request, exchange.connection());
        return rules.isEarly(request, subscribed) && mayAwaitHeartbeat(request, exchange.connection())
                ? awaitHeartbeat(request, exchange.connection(), generation, false)
                : pull(request, exchange.connection(), subscribed, generation);
    }

    private boolean mayAwaitHeartbeat(PullMessage request, Connection connection) {
        return holdMillis(request) > 0 && !polls.isReleased() && early.hasRoomFor(request, connection.id());
    }

    /** Without its id, a broadcasting consumer of Apache RocketMQ is moved back to the first restart of the last day. */
    private boolean needsClientId(PullMessage request, QueueCaller caller) {
        return caller.kind() == QueueCaller.Kind.BROADCAST
                && caller.clientId() == null
                && caller.generation() == null
                && request.suspendMillis() > 0
                && progress.isDoubted(request, caller);
    }

    private boolean isEarly(EarlyPulls.Early pull) {
        PullMessage request = pull.request();
        PullGroups.Subscribed subscribed = rules.subscribed(request, pull.connection());
        return rules.isEarly(request, subscribed)
                || (pull.needsClientId()
                        && progress.clientId(
                                        request.consumerGroup(),
                                        pull.connection().id())
                                == null);
    }

    private CompletionStage<Reply> awaitHeartbeat(
            PullMessage request, Connection connection, @Nullable String generation, boolean needsClientId) {
        EarlyPulls.Early pull = new EarlyPulls.Early(
                request,
                connection,
                generation,
                needsClientId,
                deadline(holdMillis(request)),
                new CompletableFuture<>());
        early.add(pull);
        // A heartbeat that arrived between the check and the registration has not woken this pull.
        if ((polls.isReleased() || !isEarly(pull)) && early.take(pull)) {
            resumePull(pull);
        }
        return pull.response();
    }

    /**
     * Resumes the pulls that waited for a connection's heartbeat.
     *
     * @return whether the client still has pulls for a subscription that it has not reported
     */
    public boolean subscribed(Connection connection) {
        early.take(connection.id(), pull -> !isEarly(pull)).forEach(this::resumePull);
        return early.isAny(connection.id());
    }

    private void resumePull(EarlyPulls.Early pull) {
        // The pull has already used part of its suspend time.
        long leftNanos = Math.max(0, pull.deadlineNanos() - clock.monotonicNanos());
        PullMessage request = pull.request().suspendedFor(TimeUnit.NANOSECONDS.toMillis(leftNanos));
        Connection connection = pull.connection();
        CompletableFuture<Reply> result = pull.response();
        try {
            CompletionStage<Reply> unused = pull(
                            request, connection, rules.subscribed(request, connection), pull.generation())
                    .whenComplete((reply, failure) -> {
                        if (failure == null) {
                            result.complete(reply);
                        } else {
                            result.completeExceptionally(failure);
                        }
                    });
        } catch (RequestFailed refusal) {
            result.completeExceptionally(recordRefusal(request, connection, refusal));
        } catch (RuntimeException failure) {
            // Other pulls wait to be resumed after this one, and this one needs a response.
            result.completeExceptionally(failure);
        }
    }

    private CompletionStage<Reply> pull(
            PullMessage request,
            Connection connection,
            PullGroups.@Nullable Subscribed subscribed,
            @Nullable String generation) {
        TagSelection tags = rules.selectionOf(request, connection, subscribed, filters);
        QueueCaller caller = callerOf(request, connection, subscribed, generation);
        // The first access to a queue's files blocks on disk I/O, and a commit accesses them too.
        return polls.source().isUnopened(request.topic(), request.queueId()) || progress.mayBlock(request, caller)
                ? offload(disk, request, connection, () -> decide(request, caller, tags))
                : decide(request, caller, tags);
    }

    private QueueCaller callerOf(
            PullMessage request,
            Connection connection,
            PullGroups.@Nullable Subscribed subscribed,
            @Nullable String generation) {
        String group = request.consumerGroup();
        QueueCaller.Kind kind = kindOf(request, subscribed);
        return new QueueCaller(
                kind,
                generation == null ? apacheClientOf(request, connection, kind) : QueueCaller.Client.PHAROS,
                connection,
                progress.clientId(group, connection.id()),
                generation,
                group,
                request.topic(),
                request.queueId());
    }

    private QueueCaller.Client apacheClientOf(PullMessage request, Connection connection, QueueCaller.Kind kind) {
        return switch (kind) {
            case PUSH, LITE_PULL -> QueueCaller.Client.LIBRARY;
            case POLL, TOOL -> QueueCaller.Client.APPLICATION;
            case BROADCAST ->
                isLitePull(request)
                        ? QueueCaller.Client.LIBRARY_WITH_FIXED_FILE
                        : progress.broadcastingClient(request.consumerGroup(), connection.id());
        };
    }

    private static boolean isLitePull(PullMessage request) {
        return request.lite() || request.has(LITE_PULL_FLAG);
    }

    private static QueueCaller.Kind kindOf(PullMessage request, PullGroups.@Nullable Subscribed subscribed) {
        if (subscribed != null && subscribed.sharing()) {
            return QueueCaller.Kind.PUSH;
        } else if (request.consumerGroup().equals(TOOLS_GROUP)) {
            return QueueCaller.Kind.TOOL;
        } else if (subscribed != null && subscribed.broadcasting()) {
            return QueueCaller.Kind.BROADCAST;
        }
        return isLitePull(request) ? QueueCaller.Kind.LITE_PULL : QueueCaller.Kind.POLL;
    }

    private CompletionStage<Reply> decide(PullMessage request, QueueCaller caller, TagSelection tags) {
        if (needsClientId(request, caller) && mayAwaitHeartbeat(request, caller.connection())) {
            return awaitHeartbeat(request, caller.connection(), null, true);
        }
        QueueHandoverRule handover = progress.handover();
        long holdMillis = holdMillis(request);
        if (!handover.admit(request, caller, holdMillis)) {
            return holdMillis > 0 && !polls.isReleased()
                    ? held.holdForHandover(request, caller, deadline(holdMillis))
                    : CompletableFuture.completedFuture(reader.popped(request));
        }
        Redirect decided = progress.decide(request, caller);
        Redirect redirect = decided == null ? handover.redirect(caller, request.queueOffset()) : decided;
        CompletionStage<Reply> reply = redirect == null
                ? read(request, caller, tags.skipping(handover.finished(caller, request.queueOffset())))
                : CompletableFuture.completedFuture(reader.redirected(request, caller.connection(), redirect));
        return caller.client() == QueueCaller.Client.LIBRARY_WITH_FIXED_FILE
                ? reply.thenApply(Pulling::keepingBuffer)
                : reply;
    }

    /** Turns any redirect into the kind that a consumer follows without reading its stored offset again. */
    private static Reply keepingBuffer(Reply reply) {
        return reply.code() == ResponseCode.PULL_OFFSET_MOVED
                ? new Reply(ResponseCode.PULL_RETRY_IMMEDIATELY, reply.remark(), reply.ext(), reply.body())
                : reply;
    }

    private CompletionStage<Reply> read(PullMessage request, QueueCaller caller, TagSelection tags) {
        if (held.isWithheld(request, request.queueOffset())) {
            long holdMillis = holdMillis(request);
            return holdMillis > 0 && !polls.isReleased()
                    ? held.holdForTurn(request, caller, tags, deadline(holdMillis))
                    : CompletableFuture.completedFuture(reader.paused(request, caller.connection()));
        }
        ReadPacer pacer = polls.limits().pacer(request.consumerGroup(), PacedReader.queueOf(request), () -> {});
        return pacer == null
                ? read(request, caller, tags, ReadPermit.UNLIMITED)
                : readPaced(request, caller, tags, pacer);
    }

    private CompletionStage<Reply> readPaced(
            PullMessage request, QueueCaller caller, TagSelection tags, ReadPacer pacer) {
        ReadPermit permit = paced.permit(pacer, request, request.queueOffset());
        if (permit != null) {
            return read(request, caller, tags, permit);
        }
        pacer.cancel();
        long holdMillis = holdMillis(request);
        return held.holdForTurn(request, caller, tags, deadline(holdMillis > 0 ? holdMillis : pacer.maxDelayMillis()));
    }

    private CompletionStage<Reply> read(PullMessage request, QueueCaller caller, TagSelection tags, ReadPermit permit) {
        Connection connection = caller.connection();
        ReadResult result = paced.readNow(request, request.queueOffset(), tags, permit);
        return result != null
                ? respond(request, caller, tags, result)
                : offload(
                        reader.executorFor(tags),
                        request,
                        connection,
                        () -> paced.read(request, request.queueOffset(), tags, permit)
                                .thenCompose(read -> respond(request, caller, tags, read))
                                .whenComplete((reply, failure) -> {
                                    if (failure != null && failure.getCause() instanceof RequestFailed refusal) {
                                        recordRefusal(request, connection, refusal);
                                    }
                                }));
    }

    /** A group's offsets in queues of a topic were reset. Its waiting pulls are notified. */
    public void reset(String group, String topic, Set<Integer> queueIds) {
        queueIds.forEach(queueId -> held.reset(group, new QueueName(topic, queueId)));
    }

    /** A topic's queues are gone. Its waiting pulls are sent to the start of a new topic of that name. */
    public void deleted(String topic) {
        held.deleted(topic);
    }

    /**
     * Runs work on another executor, so that the event loop's other connections do not wait for the disk or a filter.
     */
    private CompletionStage<Reply> offload(
            Executor executor, PullMessage request, Connection connection, Supplier<CompletionStage<Reply>> task) {
        long since = clock.monotonicNanos();
        return CompletableFuture.supplyAsync(
                        () -> {
                            long waited = clock.monotonicNanos() - since;
                            try {
                                if (!connection.isOpen() || waited > DISK_TIMEOUT.toNanos()) {
                                    throw new RequestFailed(
                                            ResponseCode.SYSTEM_BUSY,
                                            "too many consumers read old messages or use slow filters; reads are behind by "
                                                    + waited / 1_000_000 + " ms");
                                }
                                return task.get();
                            } catch (RequestFailed refusal) {
                                throw recordRefusal(request, connection, refusal);
                            }
                        },
                        executor)
                .thenCompose(Function.identity());
    }

    private CompletionStage<Reply> respond(
            PullMessage request, QueueCaller caller, TagSelection tags, ReadResult result) {
        long holdMillis = holdMillis(request);
        boolean isEmpty =
                PullReader.responseCode(result.status(), request.queueOffset()) == ResponseCode.PULL_NOT_FOUND;
        return isEmpty && holdMillis > 0 && !polls.isReleased()
                ? held.hold(request, caller, tags, result.next(), deadline(holdMillis))
                : CompletableFuture.completedFuture(reader.reply(request, caller, progress.handover(), result));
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
        // An evicted consumer can become a member again without a heartbeat.
        early.take(pull -> now - pull.deadlineNanos() >= 0 || !pull.connection().isOpen() || !isEarly(pull))
                .forEach(this::resumePull);
    }

    /** Responds to all long polls and holds none any more, because the broker stops. */
    public void releaseAll() {
        polls.releaseAll();
        early.take(pull -> true).forEach(this::resumePull);
    }
}
