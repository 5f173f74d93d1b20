package io.pharos.broker.consume.pop;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Pop, acknowledgement and change of invisible time. Each takes effect once it is confirmed in the log. Thread-safe. */
public final class PopService implements MasterService {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final long MAX_POLL_MILLIS = Duration.ofMinutes(2).toMillis();
    private static final long MAX_INVISIBLE_MILLIS = Duration.ofDays(30).toMillis();
    private static final int RETAINED_PER_POLL = 1_300;
    private static final int RETAINED_PER_LEASE = 48;
    private static final int RETAINED_PER_QUEUE = 600;
    private static final int RETAINED_PER_READER = 350;
    private static final int HEAP_PER_LAST_ATTEMPT = 16_384;
    private static final int TICKS_PER_SWEEP = 20;

    private final PopContext context;
    private final LongPollQuota quota;

    private final Map<GroupTopic, PopPoller> pollers = new ConcurrentHashMap<>();

    private final Broadcasts broadcasts;
    private final Receipts receipts;
    private int ticks;
    private volatile boolean master;

    private volatile Scheduler.@Nullable Cancellation ticking;

    /**
     * Limits for all groups together.
     *
     * @param leases unacknowledged messages
     * @param queues pairs of group and queue with pop state
     * @param polls pops and notification requests that wait
     */
    public record Limits(long leases, int queues, int polls, MemoryBudget memory) {}

    /**
     * Threads and other surroundings.
     *
     * @param loop serves polls that were woken
     * @param timer runs on the same thread as the loop
     * @param disk reads messages that are not in memory
     */
    public record Setup(
            Clock clock,
            Executor loop,
            Scheduler timer,
            Executor disk,
            SqlFilters filters,
            Limits limits,
            LogLimiter logLimiter) {}

    public PopService(
            MessageStore store, LongPolls polls, StateWriter writer, Offsets offsets, PopRules rules, Setup setup) {
        PopState state = new PopState();
        PopLog log = new PopLog(state, writer);
        MemoryBudget memory = setup.limits.memory;
        MemoryAccount queues = memory.open("pop_queues", MemoryBudget.Kind.STORED, RETAINED_PER_QUEUE)
                .countBy(() -> state.queueCount() + 2L * state.instances().size());
        MemoryAccount leases = memory.open("pop_leases", MemoryBudget.Kind.STORED, RETAINED_PER_LEASE)
                .countBy(state::leaseCount);
        PopOffsets popOffsets = new PopOffsets(
                state, log, offsets, store, rules, setup.limits.queues, queues, setup.logLimiter, setup.disk);
        KeyIndexes keys = new KeyIndexes(state, rules, setup.clock, memory);
        Attempts attempts = new Attempts(
                setup.clock, polls::isPaused, rules::brokerRank, memory.heapBytes() / HEAP_PER_LAST_ATTEMPT);
        TableLimit leaseLimit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "pop_leases", "unacknowledged messages", "acknowledge them, or raise PHAROS_HEAP"),
                () -> setup.limits.leases,
                state::leaseCount,
                "group",
                state.leasesByGroup()));
        MemoryAccount readers = memory.open("queue_readers", MemoryBudget.Kind.TRANSIENT, RETAINED_PER_READER);
        QueueHandover handover = new QueueHandover(state, popOffsets, rules, setup.clock, readers, this::finishPulled);
        context = new PopContext(
                state,
                log,
                popOffsets,
                keys,
                attempts,
                handover,
                polls,
                rules,
                setup,
                leases,
                leaseLimit,
                new AtomicInteger());
        broadcasts = new Broadcasts(context, store, this::realign);
        receipts = new Receipts(context, this::acknowledged);
        quota = polls.newQuota("waiting_pops", setup.limits.polls, RETAINED_PER_POLL);
    }

    /** To be registered with the state log. */
    public StateComponent component() {
        return context.log();
    }

    @Override
    public synchronized void start() {
        master = true;
        handover().lead();
        context.offsets().republishLeased();
        if (context.state().hasAny(key -> true)) {
            startTicking();
        }
    }

    @Override
    public synchronized void stop() {
        master = false;
        handover().follow();
        if (ticking != null) {
            ticking.cancel();
            ticking = null;
        }
        pollers.values().forEach(PopPoller::close);
        pollers.clear();
        context.keys().clear();
        attempts().clear();
        broadcasts.clear();
    }

    /** Brings the consumer offsets up to date now. */
    public void publishOffsets() {
        if (master) {
            context.offsets().publish();
        }
    }

    /** {@code bulkMessages} is 0 for an ordinary pop. */
    CompletableFuture<Popped> pop(
            PopMessage request,
            int bulkMessages,
            Holder consumer,
            BooleanSupplier allowed,
            Supplier<@Nullable PopClient> client) {
        if (request.maxMessages() < 1 || request.maxMessages() > PopMessage.MAX_MESSAGES) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "maxMsgNums is " + request.maxMessages() + "; it must be from 1 to " + PopMessage.MAX_MESSAGES);
        }
        checkInvisibleTime(request.invisibleMillis());
        attempts().popping(consumer);
        Setup setup = context.setup();
        PopFilter filter = PopFilter.of(request.expressionType(), request.expression(), setup.filters);
        String sql = filter.sql();
        if (sql == null) {
            return poll(request, bulkMessages, filter, false, consumer, allowed, client);
        }
        // An invalid expression is refused at once, not when the next message arrives.
        return CompletableFuture.supplyAsync(() -> setup.filters.get(sql), setup.filters.executor())
                .thenCompose(compiled -> poll(request, bulkMessages, filter, false, consumer, allowed, client));
    }

    /** Completes with whether a pop may find a message. */
    CompletableFuture<Boolean> awaitMessages(
            PopNotification request,
            Holder.Kind kind,
            Connection consumer,
            BooleanSupplier allowed,
            Supplier<@Nullable PopClient> client) {
        PopMessage pop = new PopMessage(
                request.group(),
                request.topic(),
                request.queueId(),
                1,
                0,
                request.pollMillis(),
                0,
                true,
                null,
                null,
                request.ordered(),
                request.attemptId());
        PopClient named = client.get();
        Holder holder = named == null ? Holder.polling(consumer) : new Holder(named.id(), kind, consumer);
        return poll(pop, 0, PopFilter.ALL, true, holder, allowed, client).thenApply(found -> found.remaining() > 0);
    }

    private CompletableFuture<Popped> poll(
            PopMessage request,
            int bulkMessages,
            PopFilter filter,
            boolean notifyOnly,
            Holder consumer,
            BooleanSupplier allowed,
            Supplier<@Nullable PopClient> client) {
        checkMaster();
        List<GroupQueue> queues = context.rules().queues(request.group(), request.topic(), request.queueId());
        long waitMillis =
                context.polls().isReleased() ? 0 : Math.max(0, Math.min(request.pollMillis(), MAX_POLL_MILLIS));
        long deadline = context.setup().clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        Poll poll = new Poll(
                request, bulkMessages, filter, notifyOnly, deadline, consumer, allowed, new CompletableFuture<>());
        if (ticking == null) {
            startTicking();
        }
        GroupTopic key = new GroupTopic(request.group(), request.topic());
        if (broadcasts.isBroadcast(key.group())) {
            return broadcasts
                    .instanceOf(key, client.get())
                    .thenCompose(number -> serve(key.withInstance(number), poll));
        }
        CompletableFuture<Popped> result = handover().polling(key, poll, queues);
        try {
            var unused = serve(key, poll);
            return result;
        } catch (RuntimeException refused) {
            // Pulls wait for a poll until it has a result.
            poll.result().completeExceptionally(refused);
            throw refused;
        }
    }

    private CompletableFuture<Popped> serve(GroupTopic key, Poll poll) {
        PopPoller poller = pollers.get(key);
        while (poller == null || !poller.add(poll)) {
            poller = replacePoller(key, poller);
        }
        return poll.result();
    }

    private @Nullable PopPoller findPoller(String group, String topic) {
        return pollers.get(new GroupTopic(group, topic));
    }

    private synchronized PopPoller replacePoller(GroupTopic key, @Nullable PopPoller retired) {
        checkMaster();
        PopPoller current = pollers.get(key);
        if (current == null || current.equals(retired)) {
            current = new PopPoller(key, context, quota, idle -> pollers.remove(key, idle));
            current.register();
            pollers.put(key, current);
        }
        return current;
    }

    /** Whether a user or a topic has a rate, of which one bulk pop could use minutes. */
    boolean isRateLimited(@Nullable String user, String topic) {
        return context.polls().limits().burstBytes(user, topic) != Integer.MAX_VALUE;
    }

    /** Acknowledges messages of one delivery. Repeating it succeeds. Those with a valid receipt count in any case. */
    CompletableFuture<Void> ack(GroupQueue key, List<Long> offsets, long popTime) {
        CompletableFuture<Void> done = addAck(key, offsets, popTime);
        context.log().flush();
        return done;
    }

    /** Writes the acknowledgements that were added. */
    void flush() {
        context.log().flushDirectly();
    }

    /** As {@link #ack}. A {@link #flush} must follow. */
    CompletableFuture<Void> addAck(GroupQueue key, List<Long> offsets, long popTime) {
        checkMaster();
        broadcasts.heard(key.instance());
        handover().acknowledged(key);
        return receipts.acknowledge(key, offsets, popTime);
    }

    /** Whether what a pop may deliver depends on the acknowledgements before it. */
    boolean dependsOnAcks(PopMessage pop) {
        return pop.ordered()
                || PopMode.of(context.rules().settingsOf(pop.group())).hasKeys();
    }

    /** A retry topic is read by the pops of its original topic, and by those that name it. */
    private void acknowledged(GroupTopic key) {
        PopPoller poller = pollers.get(key);
        if (poller != null) {
            poller.acknowledged();
        }
        GroupTopic original = key.subscription().withInstance(key.instance());
        if (!original.equals(key)) {
            acknowledged(original);
        }
    }

    /** Completes with the time at which the message becomes visible. Its receipt stays valid. */
    CompletableFuture<Long> changeInvisibleTime(
            GroupQueue key, long offset, long popTime, long invisibleMillis, boolean suspend) {
        checkMaster();
        checkInvisibleTime(invisibleMillis);
        broadcasts.heard(key.instance());
        if (receipts.heldLease(key, offset, popTime) == null) {
            throw Receipts.invalidReceipt(key, offset, "the message is already acknowledged");
        }
        long visibleAt = context.setup().clock.wallMillis() + invisibleMillis;
        PopQueue queue = Objects.requireNonNullElseGet(context.state().find(key), () -> new PopQueue(0));
        // Each suspending change takes one delivery off the count, and a consumer may suspend one delivery many times.
        boolean uncounts = suspend && queue.markSuspended(offset, popTime, true);
        queue.used(context.setup().clock.monotonicNanos());
        handover().renewed(key);
        queue.beginExtension();
        return context.log()
                .commit(new PopChange.Extend(key, offset, popTime, visibleAt, uncounts))
                .whenComplete((applied, failure) -> {
                    queue.endExtension();
                    if (uncounts && !Boolean.TRUE.equals(applied)) {
                        queue.markSuspended(offset, popTime, false);
                    }
                })
                .thenApply(applied -> {
                    if (!applied) {
                        throw Receipts.invalidReceipt(key, offset, "the message was acknowledged or delivered again");
                    }
                    return visibleAt;
                });
    }

    public Attempts attempts() {
        return context.attempts();
    }

    public QueueHandover handover() {
        return context.handover();
    }

    /** If that is not stored, later pops repeat these messages. */
    private void finishPulled(GroupQueue key, long committed) {
        CompletableFuture<Void> unused =
                CompletableFuture.completedFuture(key).thenCompose(queue -> finish(queue, 0, committed));
    }

    @Nullable
    GroupConfig settingsOf(String group) {
        return context.rules().settingsOf(group);
    }

    int maxRetries(String group) {
        return context.rules().maxRetries(group);
    }

    /** Notes who has received some messages of a queue. */
    void delivered(GroupQueue key, List<Popped.Delivery> messages, long popTime, int holder) {
        PopQueue queue = context.state().find(key);
        if (queue != null) {
            queue.delivered(messages, popTime, holder);
        }
    }

    /** Notes that a delivery waits for a retry, as far as the broker can tell. */
    void deferred(GroupQueue key, long offset, long popTime) {
        PopQueue queue = context.state().find(key);
        if (queue != null) {
            queue.markDeferred(offset, popTime);
        }
    }

    /** What tools may know about the leases. */
    public LeaseReports reports() {
        return new LeaseReports(context);
    }

    public UnfinishedKeys unfinishedKeys() {
        return new UnfinishedKeys(context);
    }

    /** What tools may know about keys and broadcasts. */
    public KeyReports keyReports() {
        return new KeyReports(context);
    }

    /** Refuses the renewal of a lease whose invisible time the consumer has changed. */
    void checkVisibleAt(GroupQueue key, long offset, long popTime, long expected) {
        checkMaster();
        Lease lease = receipts.heldLease(key, offset, popTime);
        if (lease != null && lease.visibleAt() != expected) {
            throw Receipts.invalidReceipt(key, offset, "the consumer has changed its invisible time");
        }
    }

    Peeks peeks() {
        return new Peeks(context);
    }

    int waitingPolls(PollingInfo request) {
        List<GroupQueue> unused = context.rules().queues(request.group(), request.topic(), request.queueId());
        PopPoller poller = findPoller(request.group(), request.topic());
        return poller == null ? 0 : poller.waitingFor(request.queueId());
    }

    /** Pops and notification requests without a response yet. */
    public int waitingPolls() {
        return quota.used();
    }

    /** Whether a pop of a group is being served, or waits. */
    public boolean hasPops(String group, String topic) {
        PopPoller poller = findPoller(group, topic);
        return (poller != null && quota.usedBy(poller) > 0)
                || !context.state()
                        .instances()
                        .numbersOf(new GroupTopic(group, topic))
                        .isEmpty();
    }

    /** Whether a consumer of a group holds a message whose invisible time has not ended. */
    public boolean holdsMessages(String group, String topic) {
        long nowMillis = context.setup().clock.wallMillis();
        GroupTopic key = new GroupTopic(group, topic);
        return context.state().of(key).entrySet().stream()
                .anyMatch(queue -> queue.getValue().lowestLease(nowMillis).isPresent()
                        && !context.offsets().isOutdated(key.queue(queue.getKey()), queue.getValue()));
    }

    /** Acknowledges, for an operator, the unacknowledged messages from an offset to before another, whoever holds them. */
    public CompletableFuture<Void> finish(GroupQueue key, long from, long to) {
        List<PopChange> changes = new ArrayList<>();
        for (GroupQueue owner : context.state().ownersOf(key)) {
            PopQueue queue = context.state().find(owner);
            if (queue != null) {
                changes.addAll(queue.changesToFinish(owner, from, to));
            }
        }
        if (changes.isEmpty()) {
            publishOffsets();
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?>[] applied =
                changes.stream().map(context.log()::add).toArray(CompletableFuture<?>[]::new);
        context.log().flush();
        // A message that was delivered again meanwhile has another lease.
        return CompletableFuture.allOf(applied)
                .thenCompose(done -> finish(key, from, to))
                .thenRun(() -> offsetsReset(key.group(), key.topic()));
    }

    /** Unacknowledged messages of all groups. */
    public long unacknowledged() {
        return context.state().leaseCount();
    }

    /** For each queue of these topics, the lowest leased offset whose invisible time ends after the topic's time. */
    public Map<QueueName, Long> lowestLeases(Map<String, Long> visibleAfterMillis) {
        return context.state().lowestLeases(visibleAfterMillis, context.offsets()::isOutdated);
    }

    /** How many messages at or after a consumer offset the group has finished. They are no part of its lag. */
    public long acknowledgedAfter(String group, String topic, int queueId, long committed) {
        return context.offsets().acknowledgedAfter(new GroupQueue(group, topic, queueId), committed);
    }

    /** The offset of the oldest unfinished message; -1 without pop state. */
    public long consumed(GroupQueue queue) {
        return context.offsets().consumed(queue);
    }

    /** Whether a group has popped from a topic. */
    public boolean isPopping(String group, String topic) {
        GroupTopic key = new GroupTopic(group, topic);
        return !context.state().of(key).isEmpty() || context.state().instances().of(key) != null;
    }

    /** Whether a group has popped from a topic, and no pull consumer has got further since. */
    public boolean poppedLast(String group, String topic) {
        return isPopping(group, topic) && !context.offsets().isOvertaken(new GroupTopic(group, topic));
    }

    /** A group's offsets were reset. */
    public void offsetsReset(String group, String topic) {
        // The queues of a retry topic are read by the pops of the group's other topics.
        Stream<PopPoller> readers = topic.startsWith(Names.RETRY)
                ? pollers.entrySet().stream()
                        .filter(poller -> poller.getKey().group().equals(group))
                        .map(Map.Entry::getValue)
                : Stream.ofNullable(findPoller(group, topic));
        readers.forEach(PopPoller::realign);
        if (master) {
            broadcasts.followResets(new GroupTopic(group, topic));
        }
    }

    private void realign(GroupTopic key) {
        Stream.ofNullable(pollers.get(key)).forEach(PopPoller::realign);
    }

    /** A client has set a group's offset. As in Apache RocketMQ, pops continue there. */
    public void offsetCommitted(GroupQueue queue, long offset) {
        if (master && context.state().find(queue) != null) {
            CompletableFuture<Void> unused = context.offsets()
                    .followCommit(queue, offset)
                    .thenRun(() -> offsetsReset(queue.group(), queue.topic()));
        }
    }

    /** Moves the queues back whose cursor is after their end at a log offset. May wait for the disk. */
    public void rewindLost(long logOffset) {
        context.offsets().rewindLost(logOffset);
    }

    /** A pull consumer has followed a reset to an offset. */
    public void restartAt(GroupQueue queue, long offset) {
        if (master && context.state().find(queue) != null) {
            CompletableFuture<Void> unused =
                    context.offsets().moveTo(queue, offset).thenRun(() -> offsetsReset(queue.group(), queue.topic()));
        }
    }

    /** How often an unacknowledged message was delivered again; 0 if it has no lease. */
    public int retries(GroupQueue key, long offset) {
        return reports().retries(key, offset);
    }

    /** Null if the group has no pop state in the queue, or was moved away from it. */
    public @Nullable PopStatus statusOf(GroupQueue key, long offset) {
        return reports().statusOf(key, offset);
    }

    /** Removes the pop state of a group in a topic, or in all for null. */
    public CompletableFuture<?> forget(String group, @Nullable String topic) {
        PopChange.Forget change = new PopChange.Forget(group, topic == null ? "" : topic);
        return context.state().hasAny(change::covers)
                ? context.log().commit(change)
                : CompletableFuture.completedFuture(null);
    }

    private synchronized void startTicking() {
        if (master && ticking == null) {
            ticking = context.setup().timer.every(TICK, this::tick);
        }
    }

    private void tick() {
        long nowMillis = context.setup().clock.wallMillis();
        pollers.values().forEach(poller -> poller.wakeUpIfLeasesExpired(nowMillis));
        if (++ticks % TICKS_PER_SWEEP == 0) {
            context.keys().sweep();
            attempts().sweep();
            broadcasts.sweep();
        }
        publishOffsets();
    }

    private void checkMaster() {
        if (!master) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "this broker is not a master; pop from the master");
        }
    }

    private static void checkInvisibleTime(long millis) {
        if (millis < 0 || millis > MAX_INVISIBLE_MILLIS) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "invisibleTime is " + millis + " ms; it must be from 0 to " + MAX_INVISIBLE_MILLIS);
        }
    }

    static RequestFailed unreadable(IOException failure) {
        return new RequestFailed(ResponseCode.SYSTEM_ERROR, "the store cannot be read: " + failure.getMessage());
    }
}
