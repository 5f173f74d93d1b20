package io.pharos.broker.core.queue;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.store.ArrivalListener;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The registry of all pulls and pops that wait for messages. It wakes, expires and releases them. Thread-safe. */
public final class LongPolls implements ArrivalListener {
    /** As the queue id of a poll: every queue of its topic. */
    public static final int ANY_QUEUE = -1;

    private static final Duration SWEEP_PERIOD = Duration.ofMillis(100);

    private final QueueSource source;
    private final MemoryBudget memory;
    private final Clock clock;
    private final Map<QueueName, List<LongPoll>> queues = new ConcurrentHashMap<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicBoolean started = new AtomicBoolean();
    private final ExtensionPoint<ReadRateLimits> limits = new ExtensionPoint<>(ReadRateLimits.class);
    private final ExtensionPoint<PausedGroups> paused = new ExtensionPoint<>(PausedGroups.class);
    private volatile boolean released;

    public LongPolls(QueueSource source, MemoryBudget memory, Clock clock) {
        this.source = source;
        this.memory = memory;
        this.clock = clock;
    }

    public QueueSource source() {
        return source;
    }

    /** Where the quota feature adds the rates of consumer groups. */
    public ExtensionPoint<ReadRateLimits> limitsPoint() {
        return limits;
    }

    public ReadRateLimits limits() {
        return limits.orElse(ReadRateLimits.NONE);
    }

    public ExtensionPoint<PausedGroups> pausedPoint() {
        return paused;
    }

    /** Whether a group must get no messages. A poll that waits for this reason asks again at each sweep. */
    public boolean isPaused(String group) {
        return paused.orElse(PausedGroups.NONE).contains(group);
    }

    /** Creates the quota of one kind of request, within the memory budget. */
    public LongPollQuota newQuota(String name, int slots, int bytesPerSlot) {
        return new LongPollQuota(slots, memory.open(name, MemoryBudget.Kind.TRANSIENT, bytesPerSlot));
    }

    /** Expires polls from now on. Further calls do nothing. */
    public void start(Scheduler timer) {
        if (!started.getAndSet(true)) {
            Scheduler.Cancellation unused = timer.every(SWEEP_PERIOD, this::sweep);
        }
    }

    /** Registers a poll. The caller must then check for what has happened since its last read, and {@link #isReleased}. */
    public void add(QueueName queue, LongPoll poll) {
        size.incrementAndGet();
        queues.compute(queue, (name, waiting) -> {
            List<LongPoll> list = waiting == null ? new ArrayList<>(2) : waiting;
            list.add(poll);
            return list;
        });
    }

    /** Returns false if another thread has removed the poll. */
    public boolean remove(QueueName queue, LongPoll poll) {
        return !select(queue, poll::equals, true).isEmpty();
    }

    /** Removes and returns the polls of a queue that are of a type and meet a condition. */
    public <P extends LongPoll> List<P> removeIf(QueueName queue, Class<P> type, Predicate<P> condition) {
        return select(queue, poll -> type.isInstance(poll) && condition.test(type.cast(poll)), true).stream()
                .map(type::cast)
                .toList();
    }

    /** The queues that have polls. */
    public Set<QueueName> queues() {
        return queues.keySet();
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        if (size.get() == 0) {
            return;
        }
        QueueName queue = new QueueName(topic, queueId);
        if (queues.containsKey(queue)) {
            // Many groups may read one queue, each with its own tag, so the code is read once for all.
            OptionalLong last = source.tagsCode(topic, queueId, nextOffset - 1);
            select(queue, poll -> poll.isWokenBy(nextOffset, last), false).forEach(LongPoll::wake);
        }
        QueueName any = new QueueName(topic, ANY_QUEUE);
        if (queues.containsKey(any)) {
            select(any, poll -> poll.isWokenBy(nextOffset, OptionalLong.empty()), false)
                    .forEach(LongPoll::wake);
        }
    }

    private void sweep() {
        long now = clock.monotonicNanos();
        for (QueueName queue : queues.keySet()) {
            select(queue, poll -> poll.isDue(now), false).forEach(poll -> poll.expire(now));
        }
    }

    /** Whether the broker stops, so that nothing may wait any more. */
    public boolean isReleased() {
        return released;
    }

    /** Responds to all polls, because the broker stops. */
    public void releaseAll() {
        released = true;
        for (QueueName queue : queues.keySet()) {
            select(queue, poll -> true, false).forEach(LongPoll::release);
        }
    }

    /** Returns the polls that meet a condition, and removes them. Shared ones are removed only on request. */
    private List<LongPoll> select(QueueName queue, Predicate<LongPoll> condition, boolean removeShared) {
        List<LongPoll> selected = new ArrayList<>(2);
        queues.computeIfPresent(queue, (same, waiting) -> {
            // In one pass: thousands may wait here, and the thread is a producer's.
            waiting.removeIf(poll -> condition.test(poll) && selected.add(poll) && (removeShared || !poll.isShared()));
            return waiting.isEmpty() ? null : waiting;
        });
        for (LongPoll poll : selected) {
            if (removeShared || !poll.isShared()) {
                size.decrementAndGet();
                poll.removed();
            }
        }
        return selected;
    }
}
