package io.pharos.broker.offset;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The consumer offsets of one group in the queues of one topic. Thread-safe. There is one instance for each group and
 * topic, so its size decides how many offsets fit on the heap.
 */
final class Progress {
    private static final long NONE = -1;

    /** Sorted by queue id. */
    private final List<QueueState> queues = new ArrayList<>(1);

    private static final class QueueState {
        final int id;
        long offset = NONE;

        /** Target of a reset that no consumer has followed yet. */
        long reset = NONE;

        /** Where the last pull ended. */
        long pulled = NONE;

        /** Whether the offset is from an earlier run, and may cover messages that were lost since. */
        boolean unverified;
        /** Whether the offset is from an earlier run or master, and the group has not pulled since. */
        boolean inherited;

        @Nullable
        Reread reread;

        QueueState(int id) {
            this.id = id;
        }

        void resetTo(long target) {
            offset = target;
            reset = target;
            pulled = NONE;
            unverified = false;
            inherited = false;
            reread = null;
        }
    }

    /**
     * What was delivered since a reset. The queue's former owner may still commit what it consumed before.
     *
     * @param delivered end of what was delivered again
     * @param until end of what was consumed before
     */
    private record Reread(long delivered, long until) {}

    /** For a group that consumed a deleted topic of the same name: it reads the new one as after a reset. */
    static Progress forRecreatedTopic(Map<Integer, Long> consumed) {
        Progress progress = new Progress();
        consumed.forEach((queueId, until) -> progress.getOrCreate(queueId).reread = new Reread(0, until));
        return progress;
    }

    /** Index of the first queue whose id is not lower. */
    private int indexOf(int queueId) {
        int low = 0;
        int high = queues.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (queues.get(middle).id < queueId) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private @Nullable QueueState find(int queueId) {
        int index = indexOf(queueId);
        return index < queues.size() && queues.get(index).id == queueId ? queues.get(index) : null;
    }

    private QueueState getOrCreate(int queueId) {
        QueueState queue = find(queueId);
        if (queue == null) {
            queue = new QueueState(queueId);
            queues.add(indexOf(queueId), queue);
        }
        return queue;
    }

    private synchronized OptionalLong get(int queueId, ToLongFunction<QueueState> field) {
        QueueState queue = find(queueId);
        long value = queue == null ? NONE : field.applyAsLong(queue);
        return value == NONE ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private synchronized SortedMap<Integer, Long> collect(ToLongFunction<QueueState> field) {
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (QueueState queue : queues) {
            long value = field.applyAsLong(queue);
            if (value != NONE) {
                values.put(queue.id, value);
            }
        }
        return values;
    }

    /** How far members may have consumed, and may still commit; without queues of which they received nothing. */
    Map<Integer, Long> consumed() {
        return collect(queue -> {
            long max = Math.max(Math.max(queue.offset, queue.pulled), queue.reread == null ? 0 : queue.reread.until);
            return max == 0 ? NONE : max;
        });
    }

    OptionalLong offset(int queueId) {
        return get(queueId, queue -> queue.offset);
    }

    OptionalLong pull(int queueId) {
        return get(queueId, queue -> queue.pulled);
    }

    OptionalLong findReset(int queueId) {
        return get(queueId, queue -> queue.reset);
    }

    SortedMap<Integer, Long> offsets() {
        return collect(queue -> queue.offset);
    }

    SortedMap<Integer, Long> resets() {
        return collect(queue -> queue.reset);
    }

    synchronized boolean isEmpty() {
        return queues.stream().allMatch(queue -> queue.offset == NONE);
    }

    /** Number of queues that the group has pulled or committed in. */
    synchronized int size() {
        return queues.size();
    }

    synchronized boolean contains(int queueId) {
        return find(queueId) != null;
    }

    /**
     * Stores an offset; a lower one only with {@code mayRewind}.
     *
     * @param end of the queue: a stored offset after it covers lost messages, and is always replaced
     */
    synchronized Commit commit(int queueId, long offset, long end, boolean mayRewind) {
        QueueState queue = getOrCreate(queueId);
        if (queue.offset == NONE && queue.reread != null && offset > queue.reread.until) {
            // No member got this far in the deleted queue, so the offset belongs to the new one.
            queue.reread = null;
        }
        if (queue.reset != NONE || (queue.reread != null && offset > queue.reread.delivered)) {
            return Commit.RESET_PENDING;
        }
        if (!mayRewind && offset < queue.offset && queue.offset <= end) {
            return Commit.LOWER;
        }
        if (offset == queue.offset) {
            return Commit.SAME;
        }
        queue.offset = offset;
        return Commit.TAKEN;
    }

    /** Whether an offset was consumed before a reset, and not delivered since. */
    synchronized boolean hadConsumed(int queueId, long offset) {
        QueueState queue = find(queueId);
        return queue != null && queue.reread != null && offset > queue.reread.delivered && offset <= queue.reread.until;
    }

    /** A consumer follows a reset: what is delivered from there on may be committed. */
    synchronized void followReset(int queueId, long end) {
        QueueState queue = find(queueId);
        if (queue != null && queue.reset != NONE) {
            long until = queue.reread == null ? end : Math.max(end, queue.reread.until);
            if (queue.reset < until) {
                queue.reread = new Reread(queue.reset, until);
            }
            queue.reset = NONE;
        }
    }

    /**
     * Resets a queue to its stored offset: messages up to {@code consumed} were lost, and others have replaced them.
     *
     * @return false when there is no offset, or a reset is pending already
     */
    synchronized boolean rewind(int queueId, long consumed) {
        QueueState queue = find(queueId);
        if (queue == null || queue.offset == NONE || queue.reset != NONE) {
            return false;
        }
        queue.reset = queue.offset;
        queue.reread = new Reread(queue.offset, consumed);
        return true;
    }

    /**
     * Resets a group without an offset to the first message: it had reached {@code consumed} in a deleted queue.
     *
     * @return false when it has an offset
     */
    synchronized boolean restartFromFirst(int queueId, long first, long consumed) {
        QueueState queue = getOrCreate(queueId);
        if (queue.offset != NONE) {
            return false;
        }
        queue.offset = first;
        return rewind(queueId, consumed);
    }

    /** Records the delivery of the messages from {@code from} to before {@code next}. */
    synchronized void pulled(int queueId, long from, long next) {
        QueueState queue = getOrCreate(queueId);
        queue.pulled = next;
        queue.inherited = false;
        Reread reread = queue.reread;
        if (reread != null) {
            long delivered = from <= reread.delivered ? Math.max(next, reread.delivered) : reread.delivered;
            queue.reread = delivered >= reread.until ? null : new Reread(delivered, reread.until);
        }
    }

    /** A consumer that can seek requests an offset. If it skips what a reset would redeliver, its commits count again. */
    synchronized void seek(int queueId, long from) {
        QueueState queue = find(queueId);
        if (queue != null && queue.reread != null && from > queue.reread.delivered) {
            queue.reread = null;
        }
    }

    synchronized void reset(Map<Integer, Long> targets) {
        targets.forEach((queueId, target) -> getOrCreate(queueId).resetTo(target));
    }

    /** Replaces all state with these offsets. */
    synchronized void replace(Map<Integer, Long> offsets) {
        queues.clear();
        offsets.forEach((queueId, offset) -> getOrCreate(queueId).offset = offset);
    }

    /**
     * Adopts the master's state.
     *
     * @param keepHigher whether higher offsets stay, because consumers committed them on this slave
     */
    synchronized void follow(Map<Integer, Long> offsets, Map<Integer, Long> resets, boolean keepHigher) {
        if (keepHigher) {
            offsets.forEach(
                    (queueId, offset) -> getOrCreate(queueId).offset = Math.max(getOrCreate(queueId).offset, offset));
        } else {
            replace(offsets);
        }
        reset(resets);
    }

    /** Marks all offsets as those of an earlier run or master. */
    synchronized void markUnverified() {
        for (QueueState queue : queues) {
            queue.unverified = queue.offset != NONE;
            queue.inherited = queue.unverified;
        }
    }

    synchronized boolean isInherited(int queueId) {
        QueueState queue = find(queueId);
        return queue != null && queue.inherited;
    }

    /** Queues whose offset has not been compared with the queue's end at startup. */
    Set<Integer> unverified() {
        return collect(queue -> queue.unverified ? queue.offset : NONE).keySet();
    }

    synchronized boolean isUnverified(int queueId) {
        QueueState queue = find(queueId);
        return queue != null && queue.unverified;
    }

    /**
     * Checks a loaded offset. One after the queue's end at startup is reset to that end, because running consumers would
     * resume where they were.
     *
     * @return the offset that was replaced, if any
     */
    synchronized OptionalLong verify(int queueId, long endAtStart) {
        QueueState queue = find(queueId);
        if (queue == null || !queue.unverified) {
            return OptionalLong.empty();
        }
        queue.unverified = false;
        long loaded = queue.offset;
        if (loaded <= endAtStart) {
            return OptionalLong.empty();
        }
        queue.offset = endAtStart;
        queue.reset = endAtStart;
        queue.reread = new Reread(endAtStart, loaded);
        return OptionalLong.of(loaded);
    }
}
