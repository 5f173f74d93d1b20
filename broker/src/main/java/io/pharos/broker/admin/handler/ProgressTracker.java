package io.pharos.broker.admin.handler;

import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Follows one group's progress in one topic from scan to scan, and says where it has stopped. Not thread-safe.
 *
 * <p>A slow message is no fault while the others pass it. So it is reported after the timeout only if it holds others up, and
 * otherwise after {@link #SLOW_MESSAGE_FACTOR} times as long.
 */
final class ProgressTracker {
    /** By default 15 minutes, after which Apache RocketMQ's push consumer gives up on a message too. */
    static final int SLOW_MESSAGE_FACTOR = 15;

    /** A burst also raises the lag for a while. */
    private static final int GROWTH_FACTOR = 2;

    private final Map<Integer, Standstill> standstills = new HashMap<>();

    /** The scans of the last timeout, and the one before. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private long timeoutNanos;
    private long progressNanos;
    private Sample growthStart;

    /**
     * How a group consumes a topic.
     *
     * @param ordersKeys whether a message holds up its key even while the rest of its queue is consumed
     */
    record Mode(boolean pops, boolean isOrdered, boolean ordersKeys) {
        Mode(boolean pops, boolean isOrdered) {
            this(pops, isOrdered, false);
        }
    }

    enum Cause {
        /** A delivered message is not finished. */
        BLOCKED,
        /** Messages wait, and no consumer that pops takes them. */
        NOT_RECEIVED,
        /** The group finishes messages, but ever later. */
        FALLING_BEHIND
    }

    /** {@code lagBefore} is the topic's lag when the cause began. */
    record Symptom(Cause cause, Queue queue, Duration duration, long lagBefore, long lag) {}

    private record Standstill(long first, long finished, long sinceNanos) {}

    private record Sample(long nanos, long stored, long lag) {
        long finished() {
            return stored - lag;
        }
    }

    ProgressTracker(long nowNanos, List<Queue> queues) {
        progressNanos = nowNanos;
        growthStart = sample(nowNanos, queues);
        samples.add(growthStart);
    }

    private static Sample sample(long nowNanos, List<Queue> queues) {
        return new Sample(
                nowNanos,
                queues.stream().mapToLong(Queue::max).sum(),
                queues.stream().mapToLong(Queue::unconsumed).sum());
    }

    /** Takes the queues that the group is owed now. The timeout depends on the mode, which a new master learns late. */
    List<Symptom> scan(long nowNanos, Mode mode, Duration timeout, List<Queue> queues) {
        timeoutNanos = timeout.toNanos();
        Sample now = sample(nowNanos, queues);
        Sample last = samples.getLast();
        progressNanos = now.finished() == last.finished() ? progressNanos : nowNanos;
        growthStart = now.lag < last.lag ? now : growthStart;
        samples.add(now);
        List<Symptom> symptoms = new ArrayList<>();
        for (Queue queue : queues) {
            Duration still = Duration.ofNanos(nowNanos - standsSince(queue, mode, nowNanos));
            causeOf(queue, mode, still.toNanos(), nowNanos - progressNanos >= timeoutNanos)
                    .ifPresent(cause -> symptoms.add(new Symptom(cause, queue, still, now.lag, now.lag)));
        }
        if (isFallingBehind(now) && symptoms.isEmpty()) {
            Queue worst = queues.stream()
                    .max(Comparator.comparingLong(Queue::unconsumed))
                    .orElseThrow();
            Duration growing = Duration.ofNanos(nowNanos - growthStart.nanos);
            symptoms.add(new Symptom(Cause.FALLING_BEHIND, worst, growing, growthStart.lag, now.lag));
        }
        return symptoms;
    }

    private long standsSince(Queue queue, Mode mode, long nowNanos) {
        long finished = mode.ordersKeys ? 0 : queue.max() - queue.unconsumed();
        Standstill before = standstills.get(queue.queueId());
        if (queue.unconsumed() == 0) {
            standstills.remove(queue.queueId());
        } else if (before != null && before.first == queue.first() && before.finished == finished) {
            return before.sinceNanos;
        } else {
            standstills.put(queue.queueId(), new Standstill(queue.first(), finished, nowNanos));
        }
        return nowNanos;
    }

    /** Pops serve a topic's queues unevenly, for example by priority. A queue that nobody pulls is for {@code StuckQueues}. */
    private Optional<Cause> causeOf(Queue queue, Mode mode, long stillNanos, boolean isTopicStill) {
        if (stillNanos < timeoutNanos) {
            return Optional.empty();
        } else if (queue.inFlight() > 0
                && (mode.isOrdered || mode.ordersKeys || stillNanos >= SLOW_MESSAGE_FACTOR * timeoutNanos)) {
            return Optional.of(Cause.BLOCKED);
        }
        return mode.pops && isTopicStill && queue.unconsumed() > queue.inFlight()
                ? Optional.of(Cause.NOT_RECEIVED)
                : Optional.empty();
    }

    /** The lag has not fallen for long, and has more messages than arrived within the timeout. */
    private boolean isFallingBehind(Sample now) {
        Sample timeoutAgo = samples.removeFirst();
        while (now.nanos - samples.getFirst().nanos >= timeoutNanos) {
            timeoutAgo = samples.removeFirst();
        }
        samples.addFirst(timeoutAgo);
        return now.nanos - growthStart.nanos >= GROWTH_FACTOR * timeoutNanos
                && now.lag > timeoutAgo.lag
                && now.finished() > timeoutAgo.finished()
                && now.lag > now.stored - timeoutAgo.stored;
    }
}
