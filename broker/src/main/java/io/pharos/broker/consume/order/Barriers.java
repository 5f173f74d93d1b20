package io.pharos.broker.consume.order;

import static java.util.Objects.requireNonNullElse;

import io.pharos.base.Clock;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.queue.HeldKeys;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.ExchangeSlots.StuckKey;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.Slots.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a group may read past a cut, by the latest {@link BarrierDecision}, and knows who waits. Thread-safe; never blocks. */
public final class Barriers {
    /** A wait ends if no reader has asked for this long. */
    private static final Duration WAIT_MEMORY = Duration.ofSeconds(30);

    private static final Duration NEW_WAIT = Duration.ofSeconds(2);

    /** A tool resets one queue after the other, so an old queue may seem finished for this long. */
    static final Duration RESET_TIME = Duration.ofSeconds(5);

    private final CutTable table;
    private final String ownName;
    private final Clock clock;

    /** Only of the groups that have yet to pass a barrier, or that have stuck keys. */
    private final Map<Reader, BarrierDecision> verdicts = new ConcurrentHashMap<>();

    private final Map<Barrier, Waiting> waiting = new ConcurrentHashMap<>();

    // In monotonic nanoseconds.
    private final Map<Reader, Long> resets = new ConcurrentHashMap<>();
    private final Map<Reader, Long> holdingSince = new ConcurrentHashMap<>();

    private record Reader(String topic, String group) {}

    private record Barrier(GroupQueue queue, long version, long offset) {
        Reader reader() {
            return new Reader(queue.topic(), queue.group());
        }
    }

    private final class Waiting {
        final long sinceNanos = clock.monotonicNanos();
        volatile long askedNanos = sinceNanos;
    }

    /**
     * A group in a queue.
     *
     * @param offset that of its first unfinished message
     * @param isIdle whether it is owed nothing there
     */
    record Position(long offset, boolean isIdle) {
        boolean hasFinished(long end) {
            return isIdle || offset >= end;
        }
    }

    public Barriers(CutTable table, String ownName, Clock clock) {
        this.table = table;
        this.ownName = ownName;
        this.clock = clock;
    }

    /** The offset of the first closed barrier in a range, or else the end of the range. */
    long limit(GroupQueue queue, long from, long to) {
        for (Cut cut : table.of(queue.topic())) {
            long offset = Math.max(from, cut.endOf(queue.queueId()));
            if (offset < to && cut.isAheadOf(queue.queueId(), from) && !isOpen(queue, cut, true)) {
                return offset;
            }
        }
        return to;
    }

    /** The same for a reader that cannot leave out single keys, and so stops before all messages that may have held ones. */
    long limitInQueueOrder(GroupQueue queue, long from, long to) {
        BarrierDecision verdict = verdicts.get(new Reader(queue.topic(), queue.group()));
        long limit = limit(queue, from, to);
        return verdict == null
                ? limit
                : Math.min(limit, Math.max(from, verdict.firstHeldOffset(new Place(ownName, queue.queueId()))));
    }

    /** A closed barrier is watched from now on. If a reader waits for it, here or at a peer, it is checked often. */
    private boolean isOpen(GroupQueue queue, Cut cut, boolean isAwaited) {
        BarrierDecision verdict = verdicts.computeIfAbsent(
                new Reader(queue.topic(), queue.group()),
                reader -> new BarrierDecision(table, KnownProgress.none(reader.topic, reader.group)));
        if (verdict.opens(new Place(ownName, queue.queueId()), cut.version())) {
            return true;
        }
        if (isAwaited) {
            Barrier barrier = new Barrier(queue, cut.version(), cut.endOf(queue.queueId()));
            waiting.computeIfAbsent(barrier, first -> new Waiting()).askedNanos = clock.monotonicNanos();
        }
        return false;
    }

    /** See {@link ExchangeSlots.Progress}. A key can move on without a message, so a queue has not finished a move while it waits for an earlier one. */
    long stageOf(GroupQueue queue, Position position, boolean isAwaited) {
        long stage = 0;
        int id = queue.queueId();
        Cut previous = Cut.NONE;
        for (Cut cut : table.of(queue.topic())) {
            if (previous.isAheadOf(id, position.offset) && !isOpen(queue, previous, isAwaited)) {
                return stage;
            }
            if (cut.phase() == GetSlots.Phase.CUT || !position.hasFinished(cut.endOf(id))) {
                return Math.max(stage, lateStage(cut.move().from()));
            }
            stage = lateStage(cut.move().to());
            if (cut.phase() != GetSlots.Phase.SETTLED || !position.hasFinished(cut.lateEndOf(id))) {
                return stage - 1;
            }
            previous = cut;
        }
        return stage;
    }

    private static long lateStage(Slots slots) {
        return 2 * slots.version() + 1;
    }

    /** The groups that wait, by topic. */
    Map<String, Set<String>> waitingGroups() {
        long now = clock.monotonicNanos();
        resets.values().removeIf(nanos -> now - nanos >= RESET_TIME.toNanos());
        waiting.entrySet()
                .removeIf(wait -> now - wait.getValue().askedNanos > WAIT_MEMORY.toNanos() || isStale(wait.getKey()));
        return waiting.keySet().stream()
                .map(Barrier::queue)
                .collect(Collectors.groupingBy(
                        GroupQueue::topic, Collectors.mapping(GroupQueue::group, Collectors.toSet())));
    }

    /** Most waits end within a moment, so those that have just begun are checked at each tick. */
    Set<String> topicsWithNewWaits() {
        return waiting.entrySet().stream()
                .filter(wait -> clock.monotonicNanos() - wait.getValue().sinceNanos < NEW_WAIT.toNanos())
                .map(wait -> wait.getKey().queue.topic())
                .collect(Collectors.toSet());
    }

    /** The barrier of a cut moves when the cut opens, and ends when its order is given up. */
    private boolean isStale(Barrier barrier) {
        int id = barrier.queue.queueId();
        return table.of(barrier.queue.topic()).stream()
                .noneMatch(
                        cut -> cut.version() == barrier.version && cut.endOf(id) == barrier.offset && cut.isTarget(id));
    }

    /**
     * Learns from the reports of the broker groups that respond, this one included. Returns whether that releases held keys.
     *
     * @param named the stuck keys that those know of
     * @param isAbsent whether a broker group has been down for longer than a restart takes
     */
    boolean update(
            String topic,
            String group,
            List<KnownProgress.Report> fresh,
            Stream<StuckKey> named,
            Predicate<String> isAbsent) {
        Reader reader = new Reader(topic, group);
        BarrierDecision before =
                requireNonNullElse(verdicts.get(reader), new BarrierDecision(table, KnownProgress.none(topic, group)));
        BarrierDecision next = new BarrierDecision(
                table,
                before.progress().with(fresh, named, key -> isReleased(topic, key)),
                fresh.stream().map(KnownProgress.Report::broker).collect(Collectors.toSet()),
                isAbsent);
        synchronized (resets) {
            if (resets.containsKey(reader)) {
                return false;
            }
            verdicts.put(reader, next);
        }
        waiting.keySet()
                .removeIf(barrier -> barrier.reader().equals(reader)
                        && next.opens(new Place(ownName, barrier.queue.queueId()), barrier.version));
        holdingSince.compute(
                reader,
                (same, since) -> next.heldFrom().isEmpty() ? null : requireNonNullElse(since, clock.monotonicNanos()));
        return !next.heldFrom().entrySet().containsAll(before.heldFrom().entrySet());
    }

    /** A group that has finished a step's backlog on a broker that is down does not wait for what old routes may have added. */
    void endLateWaits(String topic, long version, Predicate<String> isDown) {
        verdicts.replaceAll((reader, verdict) -> reader.topic.equals(topic)
                ? verdict.with(verdict.progress().withoutLateMessages(version, isDown))
                : verdict);
    }

    private boolean isReleased(String topic, StuckKey key) {
        Cut latest = table.latest(topic);
        return latest.version() > key.version() && latest.isReleased(key.broker());
    }

    /** Closes a group's barriers, because its offsets are reset. */
    void reset(String topic, String group) {
        Reader reader = new Reader(topic, group);
        synchronized (resets) {
            resets.put(reader, clock.monotonicNanos());
            verdicts.computeIfPresent(
                    reader,
                    (same, verdict) ->
                            new BarrierDecision(table, verdict.progress().afterReset()));
        }
    }

    /** The groups of a topic whose progress is known or wanted. */
    Stream<String> groupsIn(String topic) {
        return verdicts.keySet().stream()
                .filter(reader -> reader.topic.equals(topic))
                .map(Reader::group);
    }

    /** Forgets the groups that have passed their barriers, so that a reader that goes back finds those closed. */
    void forgetAllBut(String topic, Set<String> groups) {
        verdicts.keySet().removeIf(reader -> reader.topic.equals(topic) && !groups.contains(reader.group));
        holdingSince.keySet().retainAll(verdicts.keySet());
    }

    /** Null if a group holds back no key. */
    @Nullable
    HeldKeys heldKeys(String topic, String group) {
        BarrierDecision verdict = verdicts.isEmpty() ? null : verdicts.get(new Reader(topic, group));
        return verdict == null || verdict.heldFrom().isEmpty() ? null : verdict;
    }

    List<StuckKey> stuckKeys(String topic, String group) {
        BarrierDecision verdict = verdicts.get(new Reader(topic, group));
        return verdict == null ? List.of() : verdict.progress().stuck();
    }

    Set<String> topicsWithHeldKeys() {
        return holdingSince.keySet().stream().map(Reader::topic).collect(Collectors.toSet());
    }

    /** What to store. */
    List<KnownProgress> known() {
        verdicts.keySet().removeIf(reader -> table.of(reader.topic).isEmpty());
        return verdicts.values().stream()
                .map(BarrierDecision::progress)
                .sorted(Comparator.comparing(KnownProgress::topic).thenComparing(KnownProgress::group))
                .toList();
    }

    void restore(List<KnownProgress> stored) {
        stored.forEach(progress ->
                verdicts.put(new Reader(progress.topic(), progress.group()), new BarrierDecision(table, progress)));
    }

    List<GetSlots.Wait> waitsIn(String topic) {
        List<GetSlots.Wait> waits = new ArrayList<>();
        waiting.forEach((barrier, wait) -> {
            BarrierDecision verdict = barrier.queue.topic().equals(topic) ? verdicts.get(barrier.reader()) : null;
            int id = barrier.queue.queueId();
            if (verdict != null && verdict.responds(ownName)) {
                verdict.unfinishedSource(new Place(ownName, id), barrier.version)
                        .ifPresent(source -> waits.add(describe(verdict, id, source, wait.sinceNanos, null)));
            }
        });
        holdingSince.forEach((reader, since) -> {
            BarrierDecision verdict = reader.topic.equals(topic) ? verdicts.get(reader) : null;
            if (verdict != null && verdict.responds(ownName)) {
                verdict.heldKeys()
                        .collect(Collectors.groupingBy(key -> new Place(key.broker(), key.queueId())))
                        .forEach((source, keys) -> waits.add(describe(verdict, 0, source, since, keys.size())));
            }
        });
        return waits;
    }

    private GetSlots.Wait describe(
            BarrierDecision verdict, int queueId, Place source, long since, @Nullable Integer keys) {
        return new GetSlots.Wait(
                verdict.progress().group(),
                queueId,
                source,
                verdict.responds(source.broker()),
                TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - since),
                keys);
    }

    /** The number of queues in which each group waits. */
    public Map<String, Long> countByGroup() {
        return waiting.keySet().stream()
                .collect(Collectors.groupingBy(barrier -> barrier.queue.group(), Collectors.counting()));
    }

    /** Whether a group waits in a queue at a barrier before a message. */
    public boolean isWaitingBefore(GroupQueue queue, long offset) {
        return waiting.keySet().stream().anyMatch(barrier -> barrier.queue.equals(queue) && barrier.offset <= offset);
    }

    /** Whether a group waits in a queue, and has finished all before the barrier. */
    public boolean isWaitingAt(GroupQueue queue, long offset) {
        return waiting.keySet().stream().anyMatch(barrier -> barrier.queue.equals(queue) && barrier.offset == offset);
    }
}
