package io.pharos.broker.lane.internal;

import io.pharos.broker.lane.internal.Period.Phase;
import io.pharos.broker.pop.internal.GroupQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the base group what a closed lane has not finished. Blocks; not thread-safe.
 *
 * <p>A base group that reads retries gets copies, which disturb nothing. One that polls, is offline or needs order is moved back
 * in the queues instead, where {@link Ownership} hides what it has finished. Each step can be repeated by another master.
 */
final class HandBacks {
    /** How long running consumers get to finish the messages that they hold. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    /** Bounds a record. The acknowledged messages after that many ranges of a topic are repeated. */
    private static final int MAX_BOUNDS = 20_000;

    private final LaneContext context;
    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneCopies copies;

    /** By the start of the period. */
    private final Map<Long, Work> works = new HashMap<>();

    private final class Work {
        private final Map<String, Long> waitingSince = new HashMap<>();
        private final Map<Integer, Long> copiedTo = new HashMap<>();
        private final Set<GroupQueue> paused = new HashSet<>();

        boolean mayWaitFor(String group, String topic) {
            long since = waitingSince.computeIfAbsent(group, same -> context.nowNanos());
            return context.nowNanos() - since < GRACE.toNanos() && consumers.mayFinish(group, topic);
        }
    }

    HandBacks(LaneContext context, LaneConsumers consumers, LaneBacklog backlog) {
        this.context = context;
        this.consumers = consumers;
        this.backlog = backlog;
        copies = new LaneCopies(context);
    }

    void clear() {
        works.clear();
    }

    /** Releases what belongs to periods that are settled or gone. */
    void cleanUp() {
        works.keySet()
                .retainAll(context.table().all().stream()
                        .flatMap(Ownership::active)
                        .filter(Period::isUnsettled)
                        .map(Period::start)
                        .collect(Collectors.toSet()));
        context.queues()
                .gates()
                .resumeIf(queue -> works.values().stream().noneMatch(work -> work.paused.contains(queue)));
    }

    /** Takes the next step for a period that has closed. {@code isFinal} says that the lane's consumers get no more time. */
    void advance(Ownership owners, Period period, boolean isFinal) throws IOException {
        Work work = works.computeIfAbsent(period.start(), start -> new Work());
        context.pops().service().publishOffsets();
        if (period.phase() == Phase.CLOSED) {
            // A read that began before the lane closed has one step's time to report its delivery.
            boolean isFirstStep = work.waitingSince.isEmpty();
            if (isFinal
                    || !work.mayWaitFor(period.lane(), owners.topic())
                    || !(isFirstStep || laneHoldsMessages(owners, period.lane()))) {
                decide(owners, period, work);
            }
        } else if (!period.handBack().byCopy()) {
            rewind(owners, period);
        } else if (consumers.readsRetries(owners.base(), owners.topic())) {
            copy(owners, period, work);
        } else {
            context.record(owners, period.in(Phase.CLOSED, Period.HandBack.NONE));
        }
    }

    private boolean laneHoldsMessages(Ownership owners, String lane) throws IOException {
        for (GroupQueue queue : context.queuesOf(lane, owners.topic())) {
            if (backlog.holdsMessages(owners, queue)) {
                return true;
            }
        }
        for (GroupQueue queue : copies.retryQueues(lane, List.of(owners.topic()))) {
            if (context.offsetOf(queue) < context.pulledOf(queue)) {
                return true;
            }
        }
        return false;
    }

    private void decide(Ownership owners, Period period, Work work) throws IOException {
        String base = owners.base();
        boolean byCopy = !period.lastRule().ordered()
                && !consumers.isOrdered(base, owners.topic())
                && consumers.readsRetries(base, owners.topic());
        List<GroupQueue> queues = context.queuesOf(period.lane(), owners.topic());
        List<Remainder> remainders = new ArrayList<>();
        boolean isReady = true;
        for (GroupQueue queue : queues) {
            List<Long> bounds = unfinished(owners, queue, endOf(period, queue), MAX_BOUNDS / queues.size());
            if (!bounds.isEmpty()) {
                GroupQueue ofBase = new GroupQueue(base, queue.topic(), queue.queueId());
                isReady &= byCopy || bringToRest(owners, ofBase, work);
                remainders.add(new Remainder(queue.queueId(), bounds, byCopy ? 0 : context.offsetOf(ofBase)));
            }
        }
        if (isReady) {
            context.record(
                    owners,
                    period.in(
                            remainders.isEmpty() ? Phase.SETTLED : Phase.HANDING_BACK,
                            Period.HandBack.of(Period.THIS_RECORD, byCopy, remainders)));
        }
    }

    /** Returns whether the base group can be moved back in a queue without a repeat, or has had its time. */
    private boolean bringToRest(Ownership owners, GroupQueue queue, Work work) throws IOException {
        work.paused.add(queue);
        boolean wasPaused = context.queues().gates().pause(queue);
        return !owners.isRewinding(queue.queueId())
                && (!work.mayWaitFor(queue.group(), queue.topic())
                        || (wasPaused && !backlog.holdsMessages(owners, queue)));
    }

    /** The bounds of a {@link Remainder}; none if the lane has finished everything. */
    private List<Long> unfinished(Ownership owners, GroupQueue queue, long end, int maxBounds) throws IOException {
        long first = backlog.finishedTo(owners, queue, end);
        if (first >= end) {
            return List.of();
        }
        List<Long> bounds = new ArrayList<>(List.of(first));
        boolean pops = context.pops().hasPopped(queue.group(), queue.topic());
        for (long offset = first + 1; pops && offset < end; offset++) {
            boolean isInRange = bounds.size() % 2 == 1;
            if (isInRange && bounds.size() >= maxBounds) {
                break;
            }
            if (isInRange == context.isAcknowledged(queue, offset)) {
                bounds.add(offset);
            }
        }
        if (bounds.size() % 2 == 1) {
            bounds.add(end);
        }
        return bounds;
    }

    private long endOf(Period period, GroupQueue queue) throws IOException {
        return context.store().log().queueEndBefore(queue.topic(), queue.queueId(), period.end());
    }

    private void rewind(Ownership owners, Period period) throws IOException {
        Map<Integer, Long> targets = new TreeMap<>();
        for (Remainder remainder : period.handBack().queues().values()) {
            GroupQueue queue = new GroupQueue(owners.base(), owners.topic(), remainder.queueId());
            long min = context.store().minOffset(queue.topic(), queue.queueId());
            // A consumer may have read far beyond its group's offset, so even an unchanged offset is reset.
            consumers
                    .resumptionOf(queue)
                    .ifPresent(offset ->
                            targets.put(queue.queueId(), Math.max(min, Math.min(remainder.first(), offset))));
        }
        if (!targets.isEmpty()) {
            context.offsets().reset(owners.base(), owners.topic(), targets);
            context.resets().reset(owners.base(), owners.topic(), targets.keySet());
        }
        settle(owners, period);
    }

    private void copy(Ownership owners, Period period, Work work) throws IOException {
        Predicate<String> subscribed = consumers.filterOf(owners.base(), owners.topic());
        boolean isDone = true;
        for (Remainder remainder : period.handBack().queues().values()) {
            GroupQueue queue = new GroupQueue(period.lane(), owners.topic(), remainder.queueId());
            long from =
                    Math.max(context.offsetOf(queue), work.copiedTo.getOrDefault(queue.queueId(), remainder.first()));
            if (from < remainder.end()) {
                long next = copies.copy(
                        queue,
                        from,
                        remainder.end(),
                        owners.base(),
                        record -> remainder.contains(record.queueOffset())
                                && backlog.isOwed(owners, queue, record)
                                && subscribed.test(record.properties()));
                work.copiedTo.put(queue.queueId(), next);
                moveTo(queue, next);
                isDone &= next >= remainder.end();
            }
        }
        if (isDone) {
            settle(owners, period);
        }
    }

    private void settle(Ownership owners, Period period) throws IOException {
        context.record(owners, period.in(Phase.SETTLED));
        skipAll(period.lane(), owners.topic());
    }

    /** Moves a lane that is owed nothing to the end of a topic. */
    void skipAll(String lane, String topic) throws IOException {
        for (GroupQueue queue : context.queuesOf(lane, topic)) {
            moveTo(queue, context.endOf(queue));
        }
    }

    private void moveTo(GroupQueue queue, long offset) throws IOException {
        LaneContext.join(context.pops().service().finish(queue, 0, offset));
        context.offsets().commit(queue.group(), queue.topic(), queue.queueId(), offset);
    }

    /** Whether the base group has nothing left to read in a settled period. */
    boolean hasBasePassed(Ownership owners, Period period) throws IOException {
        for (GroupQueue queue : context.queuesOf(owners.base(), owners.topic())) {
            Remainder remainder = period.handBack().queues().get(queue.queueId());
            if (context.offsetOf(queue)
                    < Math.max(endOf(period, queue), remainder == null ? 0 : remainder.baseOffset())) {
                return false;
            }
        }
        return true;
    }
}
