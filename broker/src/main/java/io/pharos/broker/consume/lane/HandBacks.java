package io.pharos.broker.consume.lane;

import io.pharos.base.Clock;
import io.pharos.broker.consume.lane.Period.Phase;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the base group what a closed lane has not finished. Blocks; not thread-safe.
 *
 * <p>A base group that reads retries gets copies, which disturb nothing. One that polls, is offline, or needs order or priorities is moved back
 * in the queues instead, where {@link Ownership} hides what it has finished. Each step can be repeated by another master.
 */
final class HandBacks {

    /** Bounds a record. The acknowledged messages after that many ranges of a topic are repeated. */
    private static final int MAX_BOUNDS = 20_000;

    private final LaneLog log;
    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneCopies copies;
    private final Clock clock;
    private final LaneQueues queues;
    private final OwedMessages owed;
    private final LaneOffsets offsets;

    /** By the start of the period. */
    private final Map<Long, Work> works = new HashMap<>();

    private final class Work {
        private final Map<String, Grace> graces = new HashMap<>();
        private final Map<Integer, Long> copiedTo = new HashMap<>();
        private Set<GroupQueue> paused = Set.of();

        boolean waitsFor(String group, String topic, Map<GroupQueue, Long> held) {
            return graces.computeIfAbsent(group, first -> new Grace(clock)).continues(held)
                    && consumers.mayFinish(group, topic);
        }
    }

    HandBacks(LaneLog log, LaneConsumers consumers, LaneBacklog backlog, LaneCopies copies, Clock clock) {
        this.log = log;
        this.consumers = consumers;
        this.backlog = backlog;
        this.copies = copies;
        this.clock = clock;
        queues = log.queues();
        owed = copies.owed();
        offsets = copies.offsets();
    }

    void clear() {
        works.clear();
    }

    /** Ends a step: pauses the queues that hand-backs wait for, and no others. */
    void endStep() {
        works.keySet()
                .retainAll(queues.table().all().stream()
                        .flatMap(Ownership::active)
                        .filter(Period::isUnsettled)
                        .map(Period::start)
                        .collect(Collectors.toSet()));
        queues.gates()
                .setPaused(works.values().stream()
                        .flatMap(work -> work.paused.stream())
                        .collect(Collectors.toSet()));
    }

    /** Takes the next step for a period that has closed.  */
    void advance(Ownership owners, Period period) throws IOException {
        Work work = works.computeIfAbsent(period.start(), start -> new Work());
        owed.refresh();
        if (period.phase() == Phase.CLOSED) {
            if (!waitsForLane(owners, period.lane(), work)) {
                decide(owners, period, work);
            }
        } else if (!period.handBack().byCopy()) {
            rewind(owners, period);
        } else if (consumers.readsRetries(owners.base(), owners.topic())) {
            copy(owners, period, work);
        } else {
            log.record(owners, period.in(Phase.CLOSED, Period.HandBack.NONE));
        }
    }

    private boolean waitsForLane(Ownership owners, String lane, Work work) throws IOException {
        List<String> read = new ArrayList<>(List.of(owners.topic()));
        if (queues.isClosedLane(lane)) {
            read.addAll(owed.retryTopics().of(lane));
        }
        return work.waitsFor(lane, owners.topic(), backlog.firstHeld(owners, owed.queuesOf(lane, read)));
    }

    private void decide(Ownership owners, Period period, Work work) throws IOException {
        String base = owners.base();
        String topic = owners.topic();
        List<GroupQueue> ofLane = owed.queuesOf(period.lane(), topic);
        Map<GroupQueue, List<Long>> left = new HashMap<>();
        for (GroupQueue queue : ofLane) {
            left.put(
                    new GroupQueue(base, topic, queue.queueId()),
                    unfinished(owners, queue, backlog.endOf(period, queue), MAX_BOUNDS / ofLane.size()));
        }
        left.values().removeIf(List::isEmpty);
        boolean byCopy = !period.lastRule().ordered()
                && !consumers.isOrdered(base, topic)
                && consumers.readsRetries(base, topic);
        if (!left.isEmpty() && (!byCopy || consumers.followsPriorities(base, topic))) {
            work.paused = left.keySet();
            Map<GroupQueue, Long> held = backlog.firstHeld(owners, work.paused);
            if (work.waitsFor(base, topic, held)
                    || work.paused.stream().anyMatch(queue -> owners.isRewinding(queue.queueId()))) {
                return;
            }
            // Moving a group back repeats what it holds, which is worse than a lost priority.
            byCopy &= !held.isEmpty();
        }
        List<Remainder> remainders = new ArrayList<>();
        for (Map.Entry<GroupQueue, List<Long>> queue : left.entrySet()) {
            remainders.add(new Remainder(
                    queue.getKey().queueId(), queue.getValue(), byCopy ? 0 : owed.offsetOf(queue.getKey())));
        }
        log.record(
                owners,
                period.in(
                        remainders.isEmpty() ? Phase.SETTLED : Phase.HANDING_BACK,
                        Period.HandBack.of(Period.THIS_RECORD, byCopy, remainders)));
    }

    /** The bounds of a {@link Remainder}; none if the lane has finished everything. */
    private List<Long> unfinished(Ownership owners, GroupQueue queue, long end, int maxBounds) throws IOException {
        long first = backlog.finishedTo(owners, queue, end);
        if (first >= end) {
            return List.of();
        }
        List<Long> bounds = new ArrayList<>(List.of(first));
        boolean pops = consumers.hasPopped(queue.group(), queue.topic());
        for (long offset = first + 1; pops && offset < end; offset++) {
            boolean isInRange = bounds.size() % 2 == 1;
            if (isInRange && bounds.size() >= maxBounds) {
                break;
            }
            if (isInRange == owed.isAcknowledged(queue, offset)) {
                bounds.add(offset);
            }
        }
        if (bounds.size() % 2 == 1) {
            bounds.add(end);
        }
        return bounds;
    }

    private void rewind(Ownership owners, Period period) throws IOException {
        Map<Integer, Long> targets = new TreeMap<>();
        for (Remainder remainder : period.handBack().queues().values()) {
            GroupQueue queue = new GroupQueue(owners.base(), owners.topic(), remainder.queueId());
            long min = log.storage().store().minOffset(queue.topic(), queue.queueId());
            // A consumer may have read far beyond its group's offset, so even an unchanged offset is reset.
            consumers
                    .resumptionOf(queue)
                    .ifPresent(offset ->
                            targets.put(queue.queueId(), Math.max(min, Math.min(remainder.first(), offset))));
        }
        offsets.reset(owners.base(), owners.topic(), targets);
        settle(owners, period);
    }

    private void copy(Ownership owners, Period period, Work work) throws IOException {
        Predicate<String> subscribed = consumers.filterOf(owners.base(), owners.topic());
        boolean isDone = true;
        for (Remainder remainder : period.handBack().queues().values()) {
            GroupQueue queue = new GroupQueue(period.lane(), owners.topic(), remainder.queueId());
            long from = Math.max(owed.offsetOf(queue), work.copiedTo.getOrDefault(queue.queueId(), remainder.first()));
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
                offsets.advance(queue, next);
                isDone &= next >= remainder.end();
            }
        }
        if (isDone) {
            settle(owners, period);
        }
    }

    private void settle(Ownership owners, Period period) throws IOException {
        log.record(owners, period.in(Phase.SETTLED));
        offsets.skipAll(period.lane(), owners.topic());
    }

    /** Whether the base group has nothing left to read in a settled period. */
    boolean hasBasePassed(Ownership owners, Period period) throws IOException {
        for (GroupQueue queue : owed.queuesOf(owners.base(), owners.topic())) {
            Remainder remainder = period.handBack().queues().get(queue.queueId());
            if (owed.offsetOf(queue)
                    < Math.max(backlog.endOf(period, queue), remainder == null ? 0 : remainder.baseOffset())) {
                return false;
            }
        }
        return true;
    }
}
