package io.pharos.broker.consume.lite;

import io.pharos.base.Clock;
import io.pharos.broker.consume.pop.Holder;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.StoreRefused;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pops, acknowledgements and subscriptions of lite topics. Each takes effect once it is confirmed in the log. Thread-safe:
 * whatever reads the state moves to the loop first.
 */
public final class LiteService implements MasterService {
    private static final long MAX_POLL_MILLIS = Duration.ofMinutes(2).toMillis();
    private static final long MAX_INVISIBLE_MILLIS = Duration.ofDays(30).toMillis();
    private static final int MAX_QUERIES = 32;
    private static final int HEAP_PER_POLL = 8_192;
    private static final int RETAINED_PER_POLL = 2_000;

    private final LiteContext context;
    private final LongPolls polls;
    private final LongPollQuota quota;
    private final LitePollers pollers;
    private final LiteSubscriptions subscriptions;
    private final LiteExpiry expiry;
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final AtomicInteger queries = new AtomicInteger();
    private volatile boolean master;

    /**
     * Threads and other surroundings.
     *
     * @param directory for the index files
     * @param loop one thread, which may wait for the index files
     * @param disk reads messages that are not in memory
     * @param touch marks a component that has changed without a record
     */
    public record Setup(
            Path directory,
            Clock clock,
            Executor loop,
            Executor disk,
            MemoryBudget memory,
            Meters meters,
            LogLimiter logLimiter,
            Consumer<StateComponent> touch) {}

    /**
     * Counters by parent topic.
     *
     * @param skipped messages that were deleted before their delivery
     */
    public record Meters(
            ObjLongConsumer<String> expired,
            ObjLongConsumer<String> expiredUnconsumed,
            ObjLongConsumer<String> skipped) {}

    public LiteService(StateWriter writer, LongPolls polls, LiteRules rules, Setup setup) {
        this.polls = polls;
        LiteState state = new LiteState(setup.directory);
        LiteLog log = new LiteLog(state, writer);
        MemoryAccount memory = setup.memory
                .open("lite_groups", MemoryBudget.Kind.STORED, 1)
                .countBy(() -> state.totals().groupBytes());
        context = new LiteContext(state, log, writer, polls, rules, setup, memory);
        quota = polls.newQuota(
                "waiting_lite_pops",
                (int) Math.min(1 << 20, setup.memory.heapBytes() / HEAP_PER_POLL),
                RETAINED_PER_POLL);
        subscriptions = new LiteSubscriptions(context);
        pollers = new LitePollers(context, subscriptions);
        expiry = new LiteExpiry(context, () -> master, () -> setup.touch.accept(log));
    }

    LiteContext context() {
        return context;
    }

    LiteSubscriptions subscriptions() {
        return subscriptions;
    }

    /** To be registered with the state log. */
    public StateComponent component() {
        return context.log();
    }

    @Override
    public void start() {
        context.loop().execute(() -> {
            subscriptions.reset();
            expiry.becameMaster();
        });
        synchronized (context.state()) {
            context.state().listen(pollers);
        }
        master = true;
    }

    @Override
    public void stop() {
        master = false;
        synchronized (context.state()) {
            context.state().listen(new LiteState.Listener() {});
        }
        CompletableFuture<Void> unused = releasePolls();
    }

    /** Responds to all waiting pops. The result completes once they have their responses. */
    public CompletableFuture<Void> releasePolls() {
        try {
            return CompletableFuture.runAsync(pollers::close, context.loop());
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Closes the index files, once the last snapshot is written. */
    public void close() {
        synchronized (context.state()) {
            List.copyOf(context.state().parents().keySet()).forEach(context.state()::remove);
        }
    }

    /** To be called about every 50 ms. */
    public void tick() {
        if (pollers.hasAny() && !ticking.getAndSet(true)) {
            context.loop().execute(() -> {
                ticking.set(false);
                pollers.tick();
            });
        }
    }

    /** Removes what has expired. To be called every few seconds, on every replica. */
    public void maintain() {
        if (!context.state().parents().isEmpty()) {
            context.loop().execute(() -> {
                if (master) {
                    subscriptions.expire();
                    context.rules().attempts().sweep();
                }
                expiry.run();
            });
        }
    }

    /** Whether a topic has had pops lately. */
    boolean isPolled(String topic) {
        return pollers.isPolled(topic);
    }

    CompletableFuture<LitePopped> pop(PopLiteMessage request, Holder consumer, BooleanSupplier allowed) {
        if (request.maxMessages() < 1 || request.maxMessages() > PopMessage.MAX_MESSAGES) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "maxMsgNum is " + request.maxMessages() + "; it must be from 1 to " + PopMessage.MAX_MESSAGES);
        }
        checkInvisibleTime(request.invisibleMillis());
        LiteGroup settings = consumer(request.group(), request.topic());
        long waitMillis = Math.max(0, Math.min(request.pollMillis(), MAX_POLL_MILLIS));
        LitePoll poll = new LitePoll(
                request,
                context.clock().monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(waitMillis),
                consumer,
                allowed,
                new CompletableFuture<>());
        if (!quota.hasRoomFor(request.group(), request.group(), 1)) {
            throw new RequestFailed(
                    PopCodes.POLLING_FULL,
                    "too many lite pops wait on this broker (" + quota.used() + " of " + quota.capacity() + "), and "
                            + quota.holding(request.group()) + "; use fewer concurrent receive calls");
        }
        quota.acquire(request.group(), request.group(), 1);
        // A pop that does not wait must still see the messages whose sends were acknowledged.
        CompletableFuture<?> unused = (waitMillis == 0 ? caughtUp() : CompletableFuture.completedFuture(null))
                .thenRunAsync(() -> serve(poll, settings), context.loop())
                .exceptionally(failure -> fail(poll, failure));
        return poll.result().whenComplete((popped, failure) -> quota.release(request.group(), request.group(), 1));
    }

    private static @Nullable Void fail(LitePoll poll, Throwable failure) {
        poll.result().completeExceptionally(failure);
        return null;
    }

    private void serve(LitePoll poll, LiteGroup settings) {
        checkMaster();
        PopLiteMessage request = poll.request();
        subscriptions.heard(new LiteChange.Client(request.group(), request.topic(), request.clientId()));
        pollers.add(poll, settings);
        if (polls.isReleased()) {
            pollers.close();
        }
    }

    /** Acknowledges a message. Repeating it succeeds. */
    CompletableFuture<Void> ack(AckMessage request) {
        return commit(
                new LiteChange.Ack(
                        keyOf(request), request.offset(), request.receipt().popTime()),
                request);
    }

    /**
     * Completes with the time at which the message becomes visible. Its receipt stays valid.
     *
     * @param expected the time at which it must become visible now; negative for any
     */
    CompletableFuture<Long> changeInvisibleTime(ChangeInvisibleTime request, long expected) {
        checkInvisibleTime(request.invisibleMillis());
        AckMessage delivery = request.delivery();
        long visibleAt = context.clock().wallMillis() + request.invisibleMillis();
        return commit(
                        new LiteChange.Extend(
                                keyOf(delivery),
                                delivery.offset(),
                                delivery.receipt().popTime(),
                                visibleAt,
                                request.suspend(),
                                expected),
                        delivery)
                .thenApply(done -> visibleAt);
    }

    /** A consumer may finish its messages after it has lost the permission to receive more. */
    private LiteChange.Key keyOf(AckMessage request) {
        checkMaster();
        String name = LiteTopics.checked(Objects.requireNonNull(request.liteTopic()));
        if (!context.state().parents().containsKey(request.topic()) || Groups.faultOf(request.group()) != null) {
            throw invalidReceipt(request);
        }
        return new LiteChange.Key(request.group(), request.topic(), name);
    }

    private CompletableFuture<Void> commit(LiteChange change, AckMessage receipt) {
        return context.log().commit(change).thenAccept(applied -> {
            if (!applied) {
                throw invalidReceipt(receipt);
            }
        });
    }

    private static RequestFailed invalidReceipt(AckMessage request) {
        return new RequestFailed(
                PopCodes.NO_MESSAGE,
                "the receipt for offset " + request.offset() + " of lite topic[" + request.liteTopic()
                        + "] is not valid: its delivery has ended; the message is finished, or is delivered again");
    }

    /** Completes with the names of a COMPLETE_ADD that the client has lost to another one. */
    CompletableFuture<List<String>> subscribe(LiteSubscription request) {
        LiteGroup settings = consumer(request.group(), request.topic());
        if (settings.wildcard() && request.action() == LiteSubscription.Action.PARTIAL_ADD) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group[" + request.group() + "] has " + LiteGroup.WILDCARD
                            + " and receives all lite topics; do not subscribe to single ones");
        }
        if (!settings.wildcard()) {
            request.names().forEach(LiteTopics::checked);
        }
        return (request.start() == null ? CompletableFuture.<Void>completedFuture(null) : caughtUp())
                .thenComposeAsync(same -> subscriptions.change(request, settings), context.loop());
    }

    /** Completes once the state has all acknowledged sends. */
    CompletableFuture<Void> caughtUp() {
        return context.writer()
                .applied()
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof StoreRefused refused ? StoreResponses.of(refused) : failure));
    }

    /** Starts an operator's request on the loop. A master first waits until its state has all acknowledged sends. */
    <T> CompletableFuture<T> query(Supplier<CompletableFuture<T>> task) {
        if (queries.incrementAndGet() > MAX_QUERIES) {
            queries.decrementAndGet();
            throw new RequestFailed(
                    ResponseCode.SYSTEM_BUSY, "too many queries of lite topics are in progress; try again later");
        }
        return (master ? caughtUp() : CompletableFuture.<Void>completedFuture(null))
                .thenComposeAsync(current -> task.get(), context.loop())
                .whenComplete((result, failure) -> queries.decrementAndGet());
    }

    /** Removes a group's cursors and subscriptions in a parent, or in all for null. */
    public CompletableFuture<Void> forget(String group, @Nullable String topic) {
        List<LiteChange> changes = new ArrayList<>();
        synchronized (context.state()) {
            context.state().parents().forEach((name, parent) -> {
                if ((topic == null || topic.equals(name)) && parent.groups.containsKey(group)) {
                    changes.add(new LiteChange.Forget(group, name));
                }
            });
        }
        return CompletableFuture.allOf(
                changes.stream().map(context.log()::commit).toArray(CompletableFuture<?>[]::new));
    }

    public long names() {
        return context.state().totals().names();
    }

    public long subscriptionCount() {
        return context.state().totals().subscriptions();
    }

    public long unacknowledged() {
        return context.state().totals().unacknowledged();
    }

    private LiteGroup consumer(String group, String topic) {
        checkMaster();
        return context.rules().consumer(group, topic);
    }

    void checkMaster() {
        if (!master) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "this broker is not a master; use the master for lite topics");
        }
    }

    private static void checkInvisibleTime(long millis) {
        if (millis < 0 || millis > MAX_INVISIBLE_MILLIS) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "invisibleTime is " + millis + " ms; it must be from 0 to " + MAX_INVISIBLE_MILLIS);
        }
    }
}
