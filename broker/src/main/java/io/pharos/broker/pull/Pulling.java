package io.pharos.broker.pull;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.filter.internal.SqlFilters;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.store.ArrivalListener;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives consumers messages: at once, or held until there are any, woken by the append itself. Thread-safe. Codes are the
 * original's ({@code PullMessageProcessor}); each member's pulls are filtered by its own subscription.
 */
public final class Pulling implements ArrivalListener {
    private static final Duration LOOK_PERIOD = Duration.ofMillis(250);
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(2);
    private static final int MOST_BYTES = 4 * 1024 * 1024;

    /** Stock clients wait for 30 s: what has waited for the disk longer than this is read for nobody. */
    private static final Duration DISK_PATIENCE = Duration.ofSeconds(20);

    private final MessageStore store;
    private final PullRules rules;
    private final Progress progress;
    private volatile PullSettings settings;
    private final Clock clock;
    private final PullObserver observer;
    private final Executor disk;
    private final SqlFilters filters;
    private final Places places;
    private final Waiters waiters;
    private final EarlyPulls early;
    private volatile boolean released;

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
        this.filters = filters;
        this.store = store;
        this.rules = rules;
        this.progress = progress;
        this.settings = settings;
        this.clock = clock;
        this.observer = observer;
        this.disk = disk;
        places = new Places(settings.mostWaiting());
        waiters = new Waiters(places);
        early = new EarlyPulls(places);
    }

    /** Applies changed settings to later pulls. The limit on long polls stays as it is. */
    public void configure(PullSettings next) {
        settings = next;
        rules.configure(next);
    }

    /** Answers pulls that have been held long enough from now on. */
    public void start(Scheduler scheduler) {
        Scheduler.Cancellation unused = scheduler.every(LOOK_PERIOD, this::answerOverdue);
    }

    /** Who may read what. */
    public PullRules rules() {
        return rules;
    }

    /** Pulls that are held now. */
    public int waiting() {
        return waiters.size() + early.size();
    }

    /** Answers PULL_MESSAGE and LITE_PULL_MESSAGE. */
    public CompletionStage<Reply> pull(PullMessage request, Exchange exchange) {
        try {
            return begin(request, exchange);
        } catch (RequestFailed refusal) {
            throw noted(request, exchange.connection(), refusal);
        }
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
            if (holdMillis > 0 && !released && early.hasRoomFor(request, connection.id())) {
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
        if ((released || !isEarly(pull)) && early.take(pull)) {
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
        return store.isUnopened(request.topic(), request.queueId())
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
            return CompletableFuture.completedFuture(moved(request, elsewhere.getAsLong()));
        }
        if (!isSharing) {
            progress.seek(request.consumerGroup(), request.topic(), request.queueId(), request.queueOffset());
        } else {
            // Another member may have consumed the queue meanwhile, for example while this one was frozen.
            long consumed = progress.find(request.consumerGroup(), request.topic(), request.queueId())
                    .orElse(0);
            if (request.queueOffset() < consumed
                    && consumed <= maxOffset(request)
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
                        at(request, consumed, ResponseCode.PULL_RETRY_IMMEDIATELY, "CONSUMED_MEANWHILE"));
            }
        }
        Found found = look(request, request.queueOffset(), tags, false);
        return found != null
                ? answer(request, connection, tags, found)
                : offload(
                        readerOf(tags),
                        request,
                        connection,
                        () -> answer(request, connection, tags, read(request, request.queueOffset(), tags)));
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

    /** A group was put back or forward in queues of a topic: whoever is held there for it is told. */
    public void reset(String group, String topic, Set<Integer> queueIds) {
        for (int queueId : queueIds) {
            for (Waiter waiter : waiters.takeOf(group, topic, queueId)) {
                if (!isSentElsewhere(waiter)) {
                    offer(waiter);
                }
            }
        }
    }

    /** A topic's queues are gone: whoever is held behind their messages is sent to the first of a new one of the name. */
    public void deleted(String topic) {
        waiters.takeAll(waiter -> waiter.request().topic().equals(topic) && waiter.offset() > 0)
                .forEach(waiter -> sendTo(waiter, 0));
    }

    /** Tells a waiter that was taken out where its group was put; false when it was not, or there. */
    private boolean isSentElsewhere(Waiter waiter) {
        OptionalLong elsewhere = elsewhere(waiter.request());
        elsewhere.ifPresent(offset -> sendTo(waiter, offset));
        return elsewhere.isPresent();
    }

    private void sendTo(Waiter waiter, long offset) {
        try {
            waiter.answer().complete(moved(waiter.request(), offset));
        } catch (RequestFailed failure) {
            waiter.answer().completeExceptionally(failure);
        }
    }

    /** Whoever else is served by the event loop that this pull came on must not wait for the disk or a filter. */
    private CompletionStage<Reply> offload(
            Executor reader, PullMessage request, Connection connection, Supplier<CompletionStage<Reply>> answer) {
        long since = clock.monotonicNanos();
        return CompletableFuture.supplyAsync(
                        () -> {
                            long waited = clock.monotonicNanos() - since;
                            try {
                                if (!connection.isOpen() || waited > DISK_PATIENCE.toNanos()) {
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
                        reader)
                .thenCompose(Function.identity());
    }

    private Executor readerOf(TagSelection tags) {
        return tags.isSql() ? filters.executor() : disk;
    }

    private CompletionStage<Reply> answer(PullMessage request, Connection connection, TagSelection tags, Found found) {
        long holdMillis = holdMillis(request);
        boolean nothing = answerCode(found.status(), request.queueOffset()) == ResponseCode.PULL_NOT_FOUND;
        if (nothing && holdMillis > 0 && !released) {
            if (!places.hasRoomFor(request, connection.id())) {
                found.release();
                // That there is nothing would make the consumer ask again at once, and for ever.
                throw new RequestFailed(
                        ResponseCode.SYSTEM_BUSY,
                        "too many pulls wait here, " + waiters.size()
                                + " of all consumers: no place for one more of this connection");
            }
            return hold(request, connection, tags, found.next(), holdMillis);
        }
        return CompletableFuture.completedFuture(reply(request, connection, found));
    }

    private long holdMillis(PullMessage request) {
        if (!request.has(PullMessage.SUSPEND)) {
            return 0;
        }
        return settings.longPolling()
                ? Math.min(request.suspendMillis(), LONGEST_HOLD.toMillis())
                : settings.shortPollingMillis();
    }

    private CompletionStage<Reply> hold(
            PullMessage request, Connection connection, TagSelection tags, long offset, long holdMillis) {
        Waiter waiter = new Waiter(request, connection, tags, offset, deadline(holdMillis));
        hold(waiter);
        return waiter.answer();
    }

    private void hold(Waiter waiter) {
        waiters.add(waiter);
        // What came between the look and the entry in the list has woken nobody, nor has a deletion of the queue.
        if ((released || elsewhere(waiter.request()).isPresent()) && waiters.take(waiter)) {
            giveUp(waiter);
        } else if (maxOffset(waiter.request()) != waiter.offset() && waiters.take(waiter)) {
            offer(waiter);
        }
    }

    private long deadline(long holdMillis) {
        return clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(holdMillis);
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        for (Waiter waiter :
                waiters.takeBehind(topic, queueId, nextOffset, () -> tagsCode(topic, queueId, nextOffset - 1))) {
            offer(waiter);
        }
    }

    private OptionalLong tagsCode(String topic, int queueId, long offset) {
        try {
            return store.tagsCode(topic, queueId, offset);
        } catch (IOException unreadable) {
            // The read that follows meets the same and tells the client.
            return OptionalLong.empty();
        }
    }

    /** Gives a waiter that was taken out what there is for it, or puts it back. */
    private void offer(Waiter waiter) {
        look(waiter, found -> offer(waiter, found));
    }

    /** Looks what there is for a waiter that was taken out; its thread is whose message came, and does not wait for the disk. */
    private void look(Waiter waiter, Consumer<Found> then) {
        try {
            Found found = look(waiter.request(), waiter.offset(), waiter.tags(), false);
            if (found != null) {
                then.accept(found);
                return;
            }
            readerOf(waiter.tags()).execute(() -> {
                try {
                    then.accept(read(waiter.request(), waiter.offset(), waiter.tags()));
                } catch (RuntimeException failure) {
                    waiter.answer().completeExceptionally(failure);
                }
            });
        } catch (RuntimeException failure) {
            waiter.answer().completeExceptionally(failure);
        }
    }

    private void offer(Waiter waiter, Found found) {
        boolean nothing =
                found.status() == Found.Status.OFFSET_OVERFLOW_ONE || found.status() == Found.Status.NO_MATCHED_MESSAGE;
        if (!nothing || waiter.isOver(clock.monotonicNanos())) {
            waiter.answer().complete(reply(waiter.request(), waiter.connection(), found));
            return;
        }
        waiter.moveTo(found.next());
        hold(waiter);
    }

    private void answerOverdue() {
        long now = clock.monotonicNanos();
        waiters.takeAll(waiter -> waiter.isOver(now)).forEach(this::giveUp);
        // One that was taken for lost is a member again without a heartbeat.
        early.take(pull -> now - pull.deadlineNanos() >= 0 || !pull.connection().isOpen() || !isEarly(pull))
                .forEach(this::pullAfterAll);
    }

    /** Answers all that are held that there is nothing, and holds none any more: the broker stops. */
    public void releaseAll() {
        released = true;
        waiters.takeAll(waiter -> true).forEach(this::giveUp);
        early.take(pull -> true).forEach(this::pullAfterAll);
    }

    private void giveUp(Waiter waiter) {
        if (!isSentElsewhere(waiter)) {
            look(waiter, found -> waiter.answer().complete(reply(waiter.request(), waiter.connection(), found)));
        }
    }

    private Found read(PullMessage request, long offset, TagSelection tags) {
        return Objects.requireNonNull(look(request, offset, tags, true));
    }

    /** Reads from the store; null when that would have to wait for the disk or run an SQL92 filter, and may not. */
    private @Nullable Found look(PullMessage request, long offset, TagSelection tags, boolean mayWait) {
        if (tags.isSql() && !mayWait) {
            return null;
        }
        Integer asked = request.maxBytes();
        int bytes = asked == null || asked <= 0 ? MOST_BYTES : asked;
        TagFilter filter = tags.isAll() ? TagFilter.ALL : tags;
        if (tags.isSql()) {
            filter = filters.forRead(request.topic(), tags::sqlFor);
        }
        long began = clock.monotonicNanos();
        try {
            String topic = request.topic();
            int most = request.has(PullMessage.BULK) ? MessageStore.NO_COUNT_LIMIT : Math.max(1, request.maxMessages());
            Found found = mayWait
                    ? store.read(topic, request.queueId(), offset, most, bytes, filter)
                    : store.readFromMemory(topic, request.queueId(), offset, most, bytes, filter);
            long nanos = clock.monotonicNanos() - began;
            if (found != null) {
                observer.looked(found.status() == Found.Status.FOUND, nanos);
            }
            return found;
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    private static RequestFailed unreadable(IOException failure) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, "store getMessage return null: " + failure.getMessage());
    }

    private long maxOffset(PullMessage request) {
        try {
            return store.maxOffset(request.topic(), request.queueId());
        } catch (IOException unreadable) {
            // The read that follows meets the same and tells the client.
            return Long.MAX_VALUE;
        }
    }

    private Reply reply(PullMessage request, Connection connection, Found found) {
        PullMessage.Answer answer = new PullMessage.Answer(0, found.next(), found.min(), found.max());
        progress.pulled(
                request.consumerGroup(),
                request.topic(),
                request.queueId(),
                request.queueOffset(),
                found.next(),
                connection.id());
        int code = answerCode(found.status(), request.queueOffset());
        if (code != ResponseCode.SUCCESS) {
            found.release();
            return new Reply(code, found.status().name(), answer.toExt(), Command.NO_BODY);
        }
        observer.given(request.consumerGroup(), request.topic(), request.queueId(), found.messages(), found.bytes());
        return new Reply(
                code,
                found.status().name(),
                answer.toExt(),
                Command.NO_BODY,
                new LentBody(found.buffers(), found::release));
    }

    private Reply moved(PullMessage request, long offset) {
        return at(request, offset, ResponseCode.PULL_OFFSET_MOVED, "OFFSET_RESET");
    }

    /** Says where to go on, without a message. */
    private Reply at(PullMessage request, long offset, int code, String why) {
        try {
            long min = store.minOffset(request.topic(), request.queueId());
            long max = store.maxOffset(request.topic(), request.queueId());
            PullMessage.Answer answer = new PullMessage.Answer(0, offset, min, max);
            return new Reply(code, why, answer.toExt(), Command.NO_BODY);
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    /** Source: the original's {@code PullMessageProcessor.composeResponseHeader}. */
    private static int answerCode(Found.Status status, long asked) {
        return switch (status) {
            case FOUND -> ResponseCode.SUCCESS;
            case NO_MATCHED_MESSAGE -> ResponseCode.PULL_RETRY_IMMEDIATELY;
            case NO_MATCHED_LOGIC_QUEUE, NO_MESSAGE_IN_QUEUE ->
                asked == 0 ? ResponseCode.PULL_NOT_FOUND : ResponseCode.PULL_OFFSET_MOVED;
            case OFFSET_OVERFLOW_ONE -> ResponseCode.PULL_NOT_FOUND;
            case OFFSET_OVERFLOW_BADLY, OFFSET_TOO_SMALL -> ResponseCode.PULL_OFFSET_MOVED;
        };
    }
}
