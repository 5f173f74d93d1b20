package io.pharos.broker.consume.lane;

import io.pharos.broker.consume.lane.LaneTable.GroupInTopic;
import io.pharos.broker.consume.pop.GroupQueue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What makes a read wait for the master's work on lanes. Not stored. Thread-safe. */
final class LaneGates {
    /** The log offset after which a record may be confirmed that is not applied yet. */
    private final Map<GroupInTopic, Long> undecided = new ConcurrentHashMap<>();

    private volatile Set<GroupQueue> paused = Set.of();
    private final Map<GroupQueue, Progress> progress = new ConcurrentHashMap<>();
    private final Set<GroupQueue> awaited = ConcurrentHashMap.newKeySet();

    /** A group has finished all that it owns before a log offset. */
    private record Progress(Ownership owners, long logOffset) {}

    /**
     * Runs a change, during which the reads of some topics wait at a log offset. Calls may nest. After a failure the reads keep
     * waiting until {@link #decideAll}, because the change may still take effect.
     */
    <T> T whileUndecided(List<Ownership> topics, long logOffset, LaneLog.Work<T> change) throws IOException {
        Set<GroupInTopic> before = Set.copyOf(undecided.keySet());
        topics.forEach(
                owners -> undecided.merge(new GroupInTopic(owners.base(), owners.topic()), logOffset, Math::min));
        T result = change.run();
        undecided.keySet().retainAll(before);
        return result;
    }

    boolean hasChanges() {
        return !undecided.isEmpty();
    }

    void decideAll() {
        undecided.clear();
    }

    /** Call it before reading the table: a change leaves this map after it has entered the table. */
    long undecidedFrom(String base, String topic) {
        return undecided.isEmpty()
                ? Long.MAX_VALUE
                : undecided.getOrDefault(new GroupInTopic(base, topic), Long.MAX_VALUE);
    }

    /** Sets the queues whose deliveries stop, so that their offsets come to rest. */
    void setPaused(Set<GroupQueue> queues) {
        paused = queues;
    }

    boolean isPaused(GroupQueue queue) {
        return paused.contains(queue);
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
        paused = Set.of();
        progress.clear();
        awaited.clear();
    }
}
