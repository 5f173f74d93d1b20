package io.pharos.broker.order.internal;

import io.pharos.base.Clock;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.Slots.Place;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a group may read past a cut. It learns that when a reader arrives there, and stores nothing. Thread-safe; never blocks. */
public final class Barriers {
    /** A wait ends if no reader has asked for this long. */
    private static final Duration WAIT_MEMORY = Duration.ofSeconds(30);

    /** A tool resets one queue after the other, so an old queue may seem finished for this long. */
    static final Duration RESET_TIME = Duration.ofSeconds(5);

    private final CutTable table;
    private final String ownName;
    private final Clock clock;

    /** The barriers that a group may pass, until it has. */
    private final Set<Barrier> open = ConcurrentHashMap.newKeySet();

    private final Map<Barrier, Waiting> waiting = new ConcurrentHashMap<>();

    /** When each recent reset of offsets arrived, in monotonic nanoseconds. */
    private final Map<Reader, Long> resets = new ConcurrentHashMap<>();

    private record Reader(String topic, String group) {}

    private record Barrier(GroupQueue queue, long version, long offset) {}

    private final class Waiting {
        final long sinceNanos = clock.monotonicNanos();
        volatile long askedNanos = sinceNanos;
        volatile GetSlots.@Nullable Wait report;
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
            if (offset < to && cut.isAheadOf(queue.queueId(), from) && !isOpen(queue, cut)) {
                return offset;
            }
        }
        return to;
    }

    private boolean isOpen(GroupQueue queue, Cut cut) {
        Barrier barrier = new Barrier(queue, cut.version(), cut.endOf(queue.queueId()));
        if (open.contains(barrier)) {
            return true;
        }
        waiting.computeIfAbsent(barrier, first -> new Waiting()).askedNanos = clock.monotonicNanos();
        return false;
    }

    /** See {@link ExchangeSlots.Progress}. A key can move on without a message, so a queue has not finished a move while it waits for an earlier one. */
    long stageOf(GroupQueue queue, Position position) {
        long stage = 0;
        int id = queue.queueId();
        Cut previous = Cut.NONE;
        for (Cut cut : table.of(queue.topic())) {
            if (previous.isAheadOf(id, position.offset) && !isOpen(queue, previous)) {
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
        long oldest = clock.monotonicNanos() - WAIT_MEMORY.toNanos();
        waiting.values().removeIf(wait -> wait.askedNanos - oldest < 0);
        return waiting.keySet().stream()
                .map(Barrier::queue)
                .collect(Collectors.groupingBy(
                        GroupQueue::topic, Collectors.mapping(GroupQueue::group, Collectors.toSet())));
    }

    /** Opens a group's barriers as far as its stages allow. They are by broker group, and lack those that are unknown. */
    void update(String topic, String group, Map<String, List<Long>> stages, Set<String> responding) {
        if (isResetting(topic, group)) {
            return;
        }
        waiting.forEach((barrier, wait) -> {
            if (barrier.queue.topic().equals(topic) && barrier.queue.group().equals(group)) {
                Place source = unfinishedSource(barrier, stages);
                if (source == null) {
                    open.add(barrier);
                    waiting.remove(barrier);
                } else {
                    wait.report = new GetSlots.Wait(
                            group,
                            barrier.queue.queueId(),
                            source,
                            responding.contains(source.broker()),
                            TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos() - wait.sinceNanos));
                }
            }
        });
    }

    /** Closes a group's barriers in one queue, or for a negative id in all, because its offsets are reset. */
    void reset(String topic, String group, int queueId) {
        resets.put(new Reader(topic, group), clock.monotonicNanos());
        open.removeIf(barrier -> barrier.queue.topic().equals(topic)
                && barrier.queue.group().equals(group)
                && (queueId < 0 || barrier.queue.queueId() == queueId));
    }

    /** Whether a reset may have yet to reach the group's other queues. */
    boolean isResetting(String topic, String group) {
        Long nanos = resets.get(new Reader(topic, group));
        return nanos != null && clock.monotonicNanos() - nanos < RESET_TIME.toNanos();
    }

    private @Nullable Place unfinishedSource(Barrier barrier, Map<String, List<Long>> stages) {
        List<Cut> cuts = table.of(barrier.queue.topic());
        Set<Place> targets = new HashSet<>(Set.of(new Place(ownName, barrier.queue.queueId())));
        // A released source no longer answers for the queues from which it had its keys, so the search continues there.
        for (int index = cuts.size() - 1; index >= 0 && !targets.isEmpty(); index--) {
            Cut cut = cuts.get(index);
            for (Place target : cut.version() > barrier.version ? Set.<Place>of() : Set.copyOf(targets)) {
                if (cut.version() == barrier.version) {
                    targets.remove(target);
                }
                Set<Place> late = cut.move().waitsForRoutes() ? cut.move().sourcesByRemainder(target) : Set.of();
                for (Place source : cut.move().sourcesOf(target)) {
                    boolean isReleased = cut.isReleased(source.broker());
                    if ((!isReleased || hasReturned(barrier.queue.topic(), source, cut, stages))
                            && stageAt(source, stages) < lateStage(cut.move().to()) - (late.contains(source) ? 0 : 1)) {
                        return source;
                    }
                    if (isReleased) {
                        targets.add(source);
                    }
                }
            }
        }
        return null;
    }

    /** Whether a drained group has slots again, so that a reset or a new group waits for it. At stage 0 it has no record of any move. */
    private boolean hasReturned(String topic, Place source, Cut cut, Map<String, List<Long>> stages) {
        return !cut.isReleased(ReleaseSlots.ALL)
                && !cut.move().lost().contains(source.broker())
                && stageAt(source, stages) != 0
                && table.latest(topic).move().to().queues().containsKey(source.broker());
    }

    private static long stageAt(Place queue, Map<String, List<Long>> stages) {
        List<Long> own = stages.get(queue.broker());
        if (own == null) {
            return -1;
        }
        return queue.queueId() < own.size() ? own.get(queue.queueId()) : Long.MAX_VALUE;
    }

    /** Forgets the open barriers that their groups have passed, so that a reset finds them closed. */
    void forgetPassed(ToLongFunction<GroupQueue> offsets) {
        resets.values().removeIf(nanos -> clock.monotonicNanos() - nanos >= RESET_TIME.toNanos());
        open.removeIf(barrier -> offsets.applyAsLong(barrier.queue) > barrier.offset);
        // The barrier of a cut moves when the cut opens.
        waiting.keySet()
                .removeIf(barrier -> table.of(barrier.queue.topic()).stream()
                        .anyMatch(cut -> cut.version() == barrier.version
                                && cut.endOf(barrier.queue.queueId()) != barrier.offset));
    }

    List<GetSlots.Wait> waitsIn(String topic) {
        return waiting.entrySet().stream()
                .filter(wait -> wait.getKey().queue.topic().equals(topic))
                .flatMap(wait -> Stream.ofNullable(wait.getValue().report))
                .toList();
    }

    /** The number of queues in which each group waits. */
    public Map<String, Long> countByGroup() {
        return waiting.keySet().stream()
                .collect(Collectors.groupingBy(barrier -> barrier.queue.group(), Collectors.counting()));
    }

    /** Whether a group waits in a queue, and has finished all before the barrier. */
    public boolean isWaitingAt(GroupQueue queue, long offset) {
        return waiting.keySet().stream().anyMatch(barrier -> barrier.queue.equals(queue) && barrier.offset == offset);
    }
}
