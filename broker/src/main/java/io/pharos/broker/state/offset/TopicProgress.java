package io.pharos.broker.state.offset;

import io.pharos.broker.state.position.Position;
import io.pharos.broker.state.position.PositionRules.Step;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The positions of one group in the queues of one topic. Thread-safe. There is one instance for each group and topic, so its size
 * decides how many offsets fit on the heap.
 */
final class TopicProgress {
    /** Sorted. */
    private int[] queueIds = {};

    private Position[] positions = {};

    /** {@link Position#NONE} in a queue that the group has not used. */
    synchronized Position get(int queueId) {
        int index = Arrays.binarySearch(queueIds, queueId);
        return index < 0 ? Position.NONE : positions[index];
    }

    private void set(int queueId, Position position) {
        int index = Arrays.binarySearch(queueIds, queueId);
        if (index < 0) {
            if (position.equals(Position.NONE)) {
                return;
            }
            index = -index - 1;
            int after = queueIds.length - index;
            queueIds = Arrays.copyOf(queueIds, queueIds.length + 1);
            positions = Arrays.copyOf(positions, queueIds.length);
            System.arraycopy(queueIds, index, queueIds, index + 1, after);
            System.arraycopy(positions, index, positions, index + 1, after);
            queueIds[index] = queueId;
        }
        positions[index] = position;
    }

    /** Applies a transition, and returns the position before it. */
    synchronized Position update(int queueId, UnaryOperator<Position> transition) {
        Position before = get(queueId);
        set(queueId, transition.apply(before));
        return before;
    }

    /** Applies a decision, and returns its result. */
    synchronized <R> R decide(int queueId, Function<Position, Step<R>> decision) {
        Step<R> step = decision.apply(get(queueId));
        set(queueId, step.position());
        return step.result();
    }

    private synchronized SortedMap<Integer, Long> offsets(Predicate<Position> which) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        for (int i = 0; i < queueIds.length; i++) {
            if (which.test(positions[i])) {
                offsets.put(queueIds[i], positions[i].offset());
            }
        }
        return offsets;
    }

    SortedMap<Integer, Long> offsets() {
        return offsets(position -> position.offset() != Position.NO_OFFSET);
    }

    SortedMap<Integer, Long> resets() {
        return offsets(Position::isResetPending);
    }

    synchronized boolean isEmpty() {
        return Arrays.stream(positions).allMatch(position -> position.offset() == Position.NO_OFFSET);
    }

    /** Number of queues that the group has pulled or committed in. */
    synchronized int size() {
        return queueIds.length;
    }

    synchronized boolean contains(int queueId) {
        return Arrays.binarySearch(queueIds, queueId) >= 0;
    }

    synchronized void reset(Map<Integer, Long> targets) {
        targets.forEach((queueId, target) -> set(queueId, Position.resetTo(target)));
    }

    /** Replaces all state with these offsets. */
    synchronized void replace(Map<Integer, Long> offsets) {
        queueIds =
                offsets.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
        positions = new Position[queueIds.length];
        offsets.forEach((queueId, offset) -> set(queueId, Position.at(offset)));
    }

    /**
     * Adopts the master's state.
     *
     * @param keepHigher whether higher offsets stay, because consumers committed them on this slave
     */
    synchronized void follow(Map<Integer, Long> offsets, Map<Integer, Long> resets, boolean keepHigher) {
        if (keepHigher) {
            offsets.forEach((queueId, offset) -> update(queueId, own -> {
                long higher = Math.max(own.offset(), offset);
                // Only the master knows whether a consumer has followed a reset.
                return own.isResetPending() ? Position.at(higher) : own.withOffset(higher);
            }));
        } else {
            replace(offsets);
        }
        reset(resets);
    }
}
