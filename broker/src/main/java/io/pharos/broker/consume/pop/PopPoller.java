package io.pharos.broker.consume.pop;

import io.pharos.broker.core.queue.LongPoll;
import io.pharos.broker.core.queue.LongPollQuota;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadPacer;
import io.pharos.broker.core.queue.ReadPermit;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.route.Names;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the polls of one group in one topic, one at a time, and holds those that must wait. Whichever thread finds the
 * poller idle runs it, and passes it on when a poll needs the disk or a filter. Thread-safe.
 *
 * <pre>
 * state    event                                           next state
 * Idle     a poll arrives, or a wake-up while polls wait   Running
 * Idle     a sweep finds no unfinished poll                Retired; the next poll gets a new poller
 * Running  a wake-up                                       Running; it tries the waiting polls before it ends
 * Running  a poll needs another thread, or 16 were served  Running, on that thread
 * Running  the queues must be aligned with the offsets     Running, without a thread until that is stored
 * Running  no poll is fresh or woken                       Idle
 * Running  a thread refuses the work                       Idle; all its polls fail
 * any      release                                         the same; polls end instead of waiting
 * </pre>
 */
final class PopPoller implements LongPoll {
    private static final int POLLS_PER_TURN = 16;
    private static final long ALIGN_PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

    private final GroupTopic key;
    private final PopContext context;
    private final LongPollQuota quota;
    private final Consumer<PopPoller> onRetired;

    /** Polls that have not been tried yet. */
    private final Deque<Poll> fresh = new ArrayDeque<>();

    /** The queues of the topic and of its retry topics, as of the last poll. */
    private volatile List<GroupQueue> servedQueues = List.of();

    /** Polls that are tried again after a wake-up. */
    private final Deque<Poll> woken = new ArrayDeque<>();

    private final Deque<Poll> waiting = new ArrayDeque<>();
    private boolean running;
    private boolean signalled;
    private boolean retired;

    private volatile boolean hasOrderedPolls;
    private volatile boolean mustAlign = true;
    private volatile boolean stopped;
    private volatile boolean sawPause;

    /** Whether the last poll has left queues to pull consumers. Nothing wakes it when they leave. */
    private volatile boolean sawPulls;

    /** Whether a pop has had to wait for a lone run since the last tick. The end of such a run wakes nobody. */
    private volatile boolean hasWithheld;

    private volatile @Nullable ReadPacer pacer;

    // Used only by the running thread.
    private long alignedNanos;
    private int rotation;
    private @Nullable GroupQueue waitingRetries;

    /** {@code onRetired} is called when it has no polls left, and accepts no more. */
    PopPoller(GroupTopic key, PopContext context, LongPollQuota quota, Consumer<PopPoller> onRetired) {
        this.key = key;
        this.context = context;
        this.quota = quota;
        this.onRetired = onRetired;
        // Short-lived pollers must not all start at one queue. The seed comes from the clock, so that a simulation is
        // repeatable.
        rotation = new SplittableRandom(context.setup().clock().monotonicNanos()).nextInt(1 << 16);
    }

    /** The group's topic, and the topics of its retries. */
    private List<QueueName> awaited() {
        return Stream.of(key.topic(), Names.RETRY + key.group(), PopReceipt.storedTopic(key.group(), key.topic(), 2))
                .distinct()
                .map(topic -> new QueueName(topic, LongPolls.ANY_QUEUE))
                .toList();
    }

    /** Before the first poll, so that no arrival during a read is missed. */
    void register() {
        awaited().forEach(queue -> context.polls().add(queue, this));
    }

    /** Ends all waiting polls, and leaves the registry. */
    void close() {
        release();
        awaited().forEach(queue -> context.polls().remove(queue, this));
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public boolean isWokenBy(long nextOffset, OptionalLong lastTagsCode) {
        return true;
    }

    @Override
    public boolean isDue(long nowNanos) {
        return true;
    }

    /** Returns false if this poller is retired, so that the caller needs a new one. */
    boolean add(Poll poll) {
        synchronized (this) {
            if (retired) {
                return false;
            }
            if (!quota.hasRoomFor(this, key.group(), poll.slots())) {
                throw new RequestFailed(
                        PopCodes.POLLING_FULL,
                        "too many pops wait on this broker (" + quota.used() + " of " + quota.capacity() + ", "
                                + quota.usedBy(this) + " of this group and topic), and " + quota.holding(key.group())
                                + "; use fewer concurrent receive calls");
            }
            quota.acquire(this, key.group(), poll.slots());
        }
        CompletableFuture<?> unused =
                poll.result().whenComplete((result, failure) -> quota.release(this, key.group(), poll.slots()));
        if (poll.request().ordered()) {
            hasOrderedPolls = true;
        }
        if (enqueue(poll)) {
            run(ThreadKind.EVENT_LOOP);
        }
        return true;
    }

    /** Returns whether the caller must run the poller. */
    private synchronized boolean enqueue(Poll poll) {
        fresh.add(poll);
        boolean wasIdle = !running;
        running = true;
        return wasIdle;
    }

    /** A message may have become available. */
    @Override
    public void wake() {
        synchronized (this) {
            signalled = running || !waiting.isEmpty();
            if (running || !signalled) {
                return;
            }
            running = true;
        }
        runOn(ThreadKind.EVENT_LOOP);
    }

    /** An acknowledgement may have unblocked a queue. */
    void acknowledged() {
        if (hasOrderedPolls) {
            wake();
        }
    }

    /** The consumer offsets were changed from outside. */
    void realign() {
        mustAlign = true;
        wake();
    }

    void wakeUpIfLeasesExpired(long nowMillis) {
        if (hasWithheld) {
            hasWithheld = false;
            wake();
        } else if (quota.usedBy(this) > 0
                && servedQueues.stream()
                        .map(context.state()::find)
                        .anyMatch(queue -> queue != null && queue.mayHaveExpired(nowMillis))) {
            wake();
        }
    }

    /** Also retires the poller if it has no work. */
    @Override
    public void expire(long nowNanos) {
        if (sawPause && !context.polls().isPaused(key.group())) {
            sawPause = false;
            wake();
        } else if (sawPulls) {
            wake();
        }
        List<Poll> overdue = new ArrayList<>();
        boolean idle;
        synchronized (this) {
            waiting.removeIf(poll -> (stopped || poll.isOverdue(nowNanos)) && overdue.add(poll));
            idle = !retired && !running && quota.usedBy(this) == 0;
            retired |= idle;
        }
        overdue.forEach(poll -> poll.result().complete(Popped.NOTHING));
        if (idle) {
            ReadPacer paced = pacer;
            if (paced != null) {
                paced.cancel();
            }
            awaited().forEach(queue -> context.polls().remove(queue, this));
            onRetired.accept(this);
        }
    }

    /** Ends all waiting polls, and holds no more. */
    @Override
    public void release() {
        stopped = true;
        expire(0);
    }

    synchronized int waitingFor(int queueId) {
        return (int) Stream.concat(waiting.stream(), woken.stream())
                .filter(poll -> poll.request().queueId() == queueId)
                .count();
    }

    private void runOn(ThreadKind thread) {
        try {
            context.executor(thread).execute(() -> run(thread));
        } catch (RejectedExecutionException full) {
            List<Poll> refused = new ArrayList<>();
            synchronized (this) {
                for (Deque<Poll> polls : List.of(fresh, woken, waiting)) {
                    refused.addAll(polls);
                    polls.clear();
                }
                running = false;
            }
            refused.forEach(poll -> poll.result().completeExceptionally(full));
        }
    }

    private void run(ThreadKind thread) {
        for (int served = 0; served < POLLS_PER_TURN; served++) {
            Poll poll = next();
            if (poll == null) {
                return;
            }
            try {
                if (!serve(poll, thread)) {
                    return;
                }
            } catch (IOException failure) {
                poll.result().completeExceptionally(PopService.unreadable(failure));
            } catch (RuntimeException | Error failure) {
                poll.result().completeExceptionally(failure);
            }
        }
        runOn(ThreadKind.EVENT_LOOP);
    }

    private synchronized @Nullable Poll next() {
        if (signalled && woken.isEmpty() && fresh.isEmpty()) {
            signalled = false;
            woken.addAll(waiting);
            waiting.clear();
        }
        Poll poll = woken.isEmpty() ? fresh.poll() : woken.poll();
        running = poll != null;
        return poll;
    }

    /** Returns false if another thread continues to run the poller. */
    private boolean serve(Poll poll, ThreadKind thread) throws IOException {
        if (!poll.isWanted() || !ownsCursors()) {
            poll.result().complete(Popped.NOTHING);
            return true;
        }
        List<GroupQueue> all = queuesOf(poll);
        servedQueues = all;
        if (all.isEmpty()) {
            hold(poll);
            return true;
        }
        context.rules().popping(key.group(), key.topic(), poll.consumer().host());
        long nowNanos = context.setup().clock().monotonicNanos();
        if (poll.notifyOnly() || mustAlign || nowNanos - alignedNanos > ALIGN_PERIOD_NANOS) {
            if (!thread.allows(ThreadKind.DISK)
                    && all.stream().anyMatch(queue -> context.source().isUnopened(queue.topic(), queue.queueId()))) {
                return passOn(poll, ThreadKind.DISK);
            }
            // An HTTP group starts at the oldest message, so it is owed the queues that it has only asked about.
            if (poll.notifyOnly()
                    && !(poll.isStateless() && context.state().of(key).isEmpty())) {
                return holdIfPaused(poll) || notifyOrHold(poll, all);
            }
            mustAlign = false;
            alignedNanos = nowNanos;
            if (!align(poll, all)) {
                return false;
            }
        }
        return holdIfPaused(poll) || (poll.notifyOnly() ? notifyOrHold(poll, all) : pop(poll, thread, all));
    }

    private List<GroupQueue> queuesOf(Poll poll) {
        List<GroupQueue> all =
                context.rules().queues(key.group(), key.topic(), poll.request().queueId());
        if (key.instance() != GroupQueue.SHARED) {
            return all.stream().map(queue -> queue.withInstance(key.instance())).toList();
        }
        List<GroupQueue> free = context.handover().withoutPulled(all);
        if (sawPulls && !free.equals(servedQueues)) {
            mustAlign = true;
        }
        sawPulls = free.size() < all.size();
        return free;
    }

    /** A client that receives a broadcast shares no queue with the others, whatever it was assigned. */
    private List<GroupQueue> named(Poll poll, List<GroupQueue> all) {
        return key.instance() == GroupQueue.SHARED
                ? Peeks.select(all, key.topic(), poll.request().queueId())
                : all;
    }

    /** False once the group has begun or ended a broadcast, or the instance has left. */
    private boolean ownsCursors() {
        return PopMode.of(context.rules().settingsOf(key.group())).broadcast()
                ? context.state().instances().contains(key.instance())
                : key.instance() == GroupQueue.SHARED;
    }

    /** It follows the alignment, so that a consumer that starts during a pause is owed what arrives from then on. */
    private boolean holdIfPaused(Poll poll) {
        boolean isPaused = context.polls().isPaused(key.group());
        if (isPaused) {
            sawPause = true;
            hold(poll);
        }
        return isPaused;
    }

    /** Returns false if the poller pauses until the queues are aligned. */
    private boolean align(Poll poll, List<GroupQueue> queues) {
        CompletableFuture<Void> aligned;
        try {
            aligned = context.offsets().align(queues, poll.request().fromOldest());
        } catch (IOException failure) {
            aligned = CompletableFuture.failedFuture(PopService.unreadable(failure));
        } catch (RuntimeException failure) {
            aligned = CompletableFuture.failedFuture(failure);
        }
        if (aligned.isDone() && !aligned.isCompletedExceptionally()) {
            return true;
        }
        CompletableFuture<Void> unused = aligned.whenComplete((done, failure) -> {
            if (failure == null) {
                passOn(poll, ThreadKind.EVENT_LOOP);
            } else {
                mustAlign = true;
                poll.result().completeExceptionally(failure);
                runOn(ThreadKind.EVENT_LOOP);
            }
        });
        return false;
    }

    /** Null without a group quota. */
    private @Nullable ReadPacer pacer() {
        if (pacer == null) {
            pacer = context.polls().limits().pacer(key.group(), key, this::wake);
        }
        return pacer;
    }

    private boolean pop(Poll poll, ThreadKind thread, List<GroupQueue> queues) throws IOException {
        boolean mayLeaseNew = context.hasRoomForLeases(key, 1);
        PopPlan plan = new PopPlan(context, poll, context.maxMessages(key, poll), thread, this::wake, pacer());
        RetryTurns turns = new RetryTurns(context, plan, poll, queues);
        int rotationBefore = rotation;
        KeyRule rule = context.keys().ruleOf(key, queues, poll.request().ordered());
        boolean hasNewQueues;
        try {
            hasNewQueues = rule == null
                    ? fill(plan, poll, named(poll, queues), mayLeaseNew, turns)
                    : fillByKeys(plan, rule, queues, mayLeaseNew);
        } catch (IOException | RuntimeException failure) {
            plan.abandon();
            throw failure;
        }
        if (plan.isEmpty() && pacer != null) {
            // A group with a quota often reads from one queue only, so an attempt that reads nothing must not skip one.
            rotation = rotationBefore;
        }
        if (hasNewQueues) {
            mustAlign = true;
        }
        if (!plan.isEmpty()) {
            CompletableFuture<?> unused =
                    plan.commit().whenComplete((popped, failure) -> finish(poll, popped, failure));
            return true;
        }
        plan.abandon();
        if (plan.logFailure() != null) {
            poll.result().completeExceptionally(plan.logFailure());
            return true;
        }
        ThreadKind needed = hasNewQueues ? ThreadKind.DISK : plan.needed();
        if (needed != null && !(thread.allows(needed) && isLate(poll))) {
            return passOn(poll, needed);
        }
        if (!mayLeaseNew) {
            throw context.leasesExhausted(key);
        }
        if (needed != null) {
            wake();
        }
        if (plan.isThrottled() && poll.isStateless()) {
            // Such a pop never waits, and its client must not conclude that the topic is empty.
            throw new RequestFailed(
                    PopCodes.POLLING_TIMEOUT,
                    "group[" + key.group() + "] has used up its quota; see 'pharos quota list'");
        }
        hold(poll, plan.gate().hasWithheld() || turns.hasWithheld());
        return true;
    }

    /** Adds queues to a plan, by priority or in turn. Returns whether one of them has no pop state yet. */
    private boolean fill(PopPlan plan, Poll poll, List<GroupQueue> queues, boolean mayLeaseNew, RetryTurns turns)
            throws IOException {
        context.keys().discard(key);
        boolean hasNewQueues = false;
        List<GroupQueue> ranked =
                poll.request().ordered() ? null : context.rules().byPriority(key.group(), key.topic(), queues);
        List<GroupQueue> order = ranked == null ? queues : ranked;
        int first = ranked == null ? rotation++ & Integer.MAX_VALUE : 0;
        if (waitingRetries != null) {
            order = RetryTurns.startingWith(waitingRetries, order, first);
            first = 0;
        }
        for (int i = 0; i < order.size() && !plan.isFull(); i++) {
            // A lower priority must not overtake messages that only this attempt could not reach.
            if (ranked != null && (hasNewQueues || plan.hasLeftMessages())) {
                break;
            }
            GroupQueue queue = order.get((first % order.size() + i) % order.size());
            PopQueue state = context.state().find(queue);
            if (state == null) {
                hasNewQueues = true;
            } else {
                plan.add(queue, state, mayLeaseNew, turns);
            }
        }
        waitingRetries = turns.waitingRetries();
        return hasNewQueues;
    }

    /** As {@link #fill}. A key may be in any queue, so the queue that the pop names does not matter. */
    private boolean fillByKeys(PopPlan plan, KeyRule rule, List<GroupQueue> queues, boolean mayLeaseNew)
            throws IOException {
        PendingKeys index = context.keys().open(key, queues, rule, this::wake);
        if (index != null) {
            new KeySelection(context, plan, index).fill(mayLeaseNew, rotation++);
        }
        return index == null;
    }

    /** Whether a poll has skipped messages for so long that its consumer needs a response. */
    private boolean isLate(Poll poll) {
        return stopped || poll.isOverdue(context.setup().clock().monotonicNanos() - ALIGN_PERIOD_NANOS);
    }

    private void finish(Poll poll, @Nullable Popped popped, @Nullable Throwable failure) {
        if (popped == null) {
            poll.result().completeExceptionally(failure);
        } else if (!popped.deliveries().isEmpty()) {
            poll.result().complete(popped);
        } else if (enqueue(poll)) {
            runOn(ThreadKind.EVENT_LOOP);
        }
    }

    private boolean notifyOrHold(Poll poll, List<GroupQueue> all) throws IOException {
        KeyRule rule = context.keys().ruleOf(key, all, poll.request().ordered());
        PendingKeys index = rule == null ? null : context.keys().open(key, all, rule, this::wake);
        long available = index == null ? available(poll, all) : available(index);
        // A consumer whose pop was withheld would otherwise alternate between both requests without a pause.
        if (available > 0 && !hasWithheld) {
            poll.result().complete(new Popped(0, List.of(), available, List.of()));
        } else {
            hold(poll);
        }
        return true;
    }

    private long available(PendingKeys index) throws IOException {
        if (index.queues.stream().anyMatch(queue -> context.offsets().isOutdated(queue.name, queue.state))) {
            mustAlign = true;
            return 1;
        }
        if (index.queues.stream().noneMatch(queue -> isWaiting(queue.name))
                && KeySelection.mayFindMessages(context, index)) {
            for (KeyQueue queue : index.queues) {
                long oldest = queue.state.position().consumed();
                if (oldest < context.source().maxOffset(queue.name.topic(), queue.name.queueId())) {
                    return isWithinQuota(queue.name, oldest) ? 1 : 0;
                }
            }
        }
        return 0;
    }

    private boolean isWaiting(GroupQueue queue) {
        return context.source().isWaiting(queue.group(), queue.topic(), queue.queueId(), QueueSource.ANY_OFFSET);
    }

    private long available(Poll poll, List<GroupQueue> all) throws IOException {
        long nowMillis = context.setup().clock().wallMillis();
        long available = 0;
        for (GroupQueue queue : named(poll, all)) {
            PopQueue.Offer offer = Peeks.preview(context, queue, nowMillis, poll);
            long max = context.source().maxOffset(queue.topic(), queue.queueId());
            long unread = offer.next() < 0 || isWaiting(queue) ? 0 : Math.max(0, max - offer.next());
            if (available > 0
                    || offer.repeated()
                    || (!offer.due().isEmpty()
                            && isWithinQuota(queue, offer.due().get(0).offset()))
                    || (unread > 0 && isWithinQuota(queue, offer.next()))) {
                available += offer.due().size() + unread;
            }
        }
        return available;
    }

    /** Whether a pop could read a message now. If not, this poller is woken when it has its turn. */
    private boolean isWithinQuota(GroupQueue queue, long offset) {
        ReadPermit permit =
                ReadPermit.take(pacer(), context.source(), new QueueName(queue.topic(), queue.queueId()), offset, 1);
        if (permit != null) {
            permit.settle(null);
        }
        return permit != null;
    }

    private void hold(Poll poll) {
        hold(poll, false);
    }

    private void hold(Poll poll, boolean isWithheld) {
        if (isWithheld) {
            hasWithheld = true;
        }
        synchronized (this) {
            if (!stopped
                    && !context.polls().isReleased()
                    && !poll.isOverdue(context.setup().clock().monotonicNanos())) {
                waiting.add(poll);
                if (!isWithheld && poll.seesEverything()) {
                    waiting.addAll(woken);
                    woken.clear();
                }
                return;
            }
        }
        poll.result().complete(Popped.NOTHING);
    }

    private boolean passOn(Poll poll, ThreadKind thread) {
        synchronized (this) {
            woken.addFirst(poll);
        }
        runOn(thread);
        return false;
    }
}
