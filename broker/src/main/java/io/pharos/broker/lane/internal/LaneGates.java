package io.pharos.broker.lane.internal;

import io.pharos.broker.lane.internal.LaneTable.GroupInTopic;
import io.pharos.broker.pop.internal.GroupQueue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** What makes a read wait for the master's work on lanes. Not stored. Thread-safe; never blocks. */
final class LaneGates {
    /** The log offset after which a record may be confirmed that is not applied yet. */
    private final Map<GroupInTopic, Long> undecided = new ConcurrentHashMap<>();

    private final Set<GroupQueue> paused = ConcurrentHashMap.newKeySet();
    private final Map<GroupQueue, Progress> progress = new ConcurrentHashMap<>();
    private final Set<GroupQueue> awaited = ConcurrentHashMap.newKeySet();

    /** A group has finished all that it owns before a log offset. */
    private record Progress(Ownership owners, long logOffset) {}

    void beginChange(Ownership owners, long logEnd) {
        undecided.merge(new GroupInTopic(owners.base(), owners.topic()), logEnd, Math::min);
    }

    boolean hasChanges() {
        return !undecided.isEmpty();
    }

    void endChanges() {
        undecided.clear();
    }

    /** Call it before reading the table: a change leaves this map after it has entered the table. */
    long undecidedFrom(String base, String topic) {
        return undecided.isEmpty()
                ? Long.MAX_VALUE
                : undecided.getOrDefault(new GroupInTopic(base, topic), Long.MAX_VALUE);
    }

    /** Stops deliveries, so that a group's offset comes to rest. Returns whether they were stopped before. */
    boolean pause(GroupQueue queue) {
        return !paused.add(queue);
    }

    boolean isPaused(GroupQueue queue) {
        return paused.contains(queue);
    }

    void resumeIf(Predicate<GroupQueue> condition) {
        paused.removeIf(condition);
    }

    /** Whether the earlier owners of a message's key have finished their part of its queue. */
    boolean isInOrder(Ownership owners, long[] changes, String group, LaneMessage message) {
        for (long change : changes) {
            if (change > message.logOffset()) {
                continue;
            }
            Period before = owners.periodAt(change - 1, message);
            String earlier = before != null && before.isUnsettled() ? before.lane() : owners.base();
            Period after = owners.periodAt(change, message);
            if (earlier.equals(group) || Objects.equals(before, after)) {
                continue;
            }
            GroupQueue queue = new GroupQueue(earlier, owners.topic(), message.queueId());
            Progress known = progress.get(queue);
            if (known == null || known.logOffset < change || !known.owners.equals(owners)) {
                awaited.add(queue);
                return false;
            }
        }
        return true;
    }

    /** Removes and returns the queues whose progress a read has waited for. */
    List<GroupQueue> takeAwaited() {
        List<GroupQueue> taken = List.copyOf(awaited);
        taken.forEach(awaited::remove);
        return taken;
    }

    void finished(GroupQueue queue, Ownership owners, long logOffset) {
        progress.put(queue, new Progress(owners, logOffset));
    }

    void forgetProgress(LaneTable table) {
        progress.values().removeIf(known -> !known.owners.equals(table.of(known.owners.base(), known.owners.topic())));
    }

    void clear() {
        undecided.clear();
        paused.clear();
        progress.clear();
        awaited.clear();
    }
}
