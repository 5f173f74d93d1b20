package io.pharos.broker.offset;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How far one group is in the queues of one topic. Thread-safe: reads wait for nothing, and changes of offsets and resets exclude
 * each other. What was given out is noted without waiting for them, so that an answer which a reset overtook is noted after it:
 * until the next answer it is shown as on its way. It leads nobody past the reset, which is told to whoever asks until one
 * follows it.
 */
final class Progress {
    private final Map<Integer, Long> offsets = new ConcurrentHashMap<>();
    private final Map<Integer, Long> resets = new ConcurrentHashMap<>();
    private final Map<Integer, Long> pulls = new ConcurrentHashMap<>();

    /** Queues whose offset is of an earlier run, and may be of messages that were lost since. */
    private final Set<Integer> doubted = ConcurrentHashMap.newKeySet();

    /** Queues that are read anew after a reset. */
    private final Map<Integer, Reread> rereads = new ConcurrentHashMap<>();

    /**
     * What was given out of a queue since a reset. Who had it before may still commit what he consumed then.
     *
     * @param given up to here
     * @param until nobody had consumed more before
     */
    private record Reread(long given, long until) {}

    /** In a new topic, of a group that had consumed of a deleted one of the name: reads all of it as after a reset. */
    static Progress anew(Map<Integer, Long> consumed) {
        Progress progress = new Progress();
        consumed.forEach((queueId, until) -> progress.rereads.put(queueId, new Reread(0, until)));
        return progress;
    }

    /** Up to where members may have consumed, and may yet commit; without queues of which they had nothing. */
    synchronized Map<Integer, Long> consumed() {
        Map<Integer, Long> most = new HashMap<>(offsets);
        pulls.forEach((queueId, next) -> most.merge(queueId, next, Math::max));
        rereads.forEach((queueId, reread) -> most.merge(queueId, reread.until, Math::max));
        most.values().removeIf(offset -> offset == 0);
        return most;
    }

    OptionalLong offset(int queueId) {
        return optional(offsets.get(queueId));
    }

    OptionalLong pull(int queueId) {
        return optional(pulls.get(queueId));
    }

    boolean isEmpty() {
        return offsets.isEmpty();
    }

    /** How much is remembered: offsets that were committed, and such as were given out. */
    int size() {
        return offsets.size() + pulls.size();
    }

    SortedMap<Integer, Long> offsets() {
        return new TreeMap<>(offsets);
    }

    SortedMap<Integer, Long> resets() {
        return new TreeMap<>(resets);
    }

    /**
     * Stores an offset; a lower one only with {@code mayRewind}.
     *
     * @param end of the queue: a known offset beyond it is of messages that were lost, and gives way
     */
    synchronized Commit commit(int queueId, long offset, long end, boolean mayRewind) {
        if (!offsets.containsKey(queueId)) {
            // Nobody had got this far in a deleted queue: it is a place in the new one.
            rereads.computeIfPresent(queueId, (queue, reread) -> offset > reread.until ? null : reread);
        }
        if (resets.containsKey(queueId) || isAhead(queueId, offset)) {
            return Commit.RESET_PENDING;
        }
        Long known = offsets.get(queueId);
        if (!mayRewind && known != null && offset < known && known <= end) {
            return Commit.LOWER;
        }
        if (known != null && offset == known) {
            return Commit.SAME;
        }
        offsets.put(queueId, offset);
        return Commit.TAKEN;
    }

    /** Whether an offset is beyond what was given out since a reset. */
    private boolean isAhead(int queueId, long offset) {
        Reread reread = rereads.get(queueId);
        return reread != null && offset > reread.given;
    }

    /** Whether an offset is of what was consumed before, and not given out since. */
    boolean hadConsumed(int queueId, long offset) {
        Reread reread = rereads.get(queueId);
        return reread != null && offset > reread.given && offset <= reread.until;
    }

    /** A reset is followed: from now on what is given out from there on may be committed. */
    synchronized void followReset(int queueId, long end) {
        Long target = resets.remove(queueId);
        Reread before = rereads.get(queueId);
        long until = before == null ? end : Math.max(end, before.until);
        if (target != null && target < until) {
            rereads.put(queueId, new Reread(target, until));
        }
    }

    /**
     * Resets an offset to where it is: up to another one messages were lost, and others have come in their place.
     *
     * @return false when a reset waits already
     */
    synchronized boolean putBack(int queueId, long consumed) {
        Long known = offsets.get(queueId);
        if (known == null || resets.putIfAbsent(queueId, known) != null) {
            return false;
        }
        rereads.put(queueId, new Reread(known, consumed));
        return true;
    }

    /**
     * Resets a group without an offset to the first message: it had consumed up to another offset in a queue that is gone.
     *
     * @return false when it has an offset
     */
    synchronized boolean beginAnew(int queueId, long first, long consumed) {
        return offsets.putIfAbsent(queueId, first) == null && putBack(queueId, consumed);
    }

    /** What there is from an offset to before another one was given out; gives whether it is the first of its queue. */
    boolean pulled(int queueId, long from, long next) {
        boolean isFirst = pulls.put(queueId, next) == null;
        if (!rereads.isEmpty()) {
            rereads.computeIfPresent(queueId, (queue, reread) -> {
                long given = from <= reread.given ? Math.max(next, reread.given) : reread.given;
                return given >= reread.until ? null : new Reread(given, reread.until);
            });
        }
        return isFirst;
    }

    /** Whoever reads where he likes goes on at an offset: beyond what was given out he has left the rest out. */
    void seek(int queueId, long from) {
        if (!rereads.isEmpty()) {
            rereads.computeIfPresent(queueId, (queue, reread) -> from > reread.given ? null : reread);
        }
    }

    synchronized void reset(Map<Integer, Long> targets) {
        offsets.putAll(targets);
        resets.putAll(targets);
        doubted.removeAll(targets.keySet());
        pulls.keySet().removeAll(targets.keySet());
        rereads.keySet().removeAll(targets.keySet());
    }

    OptionalLong findReset(int queueId) {
        return optional(resets.get(queueId));
    }

    boolean hasResets() {
        return !resets.isEmpty();
    }

    /** Makes these the offsets, whatever was known. */
    synchronized void replace(Map<Integer, Long> copied) {
        offsets.putAll(copied);
        offsets.keySet().retainAll(copied.keySet());
        resets.clear();
        doubted.clear();
        pulls.clear();
        rereads.clear();
    }

    /** All offsets are of an earlier run. */
    void doubt() {
        doubted.addAll(offsets.keySet());
    }

    /** Queues whose offset was not compared yet with what its queue had at the start; changes while it is read. */
    Set<Integer> doubted() {
        return doubted;
    }

    boolean isDoubted(int queueId) {
        return !doubted.isEmpty() && doubted.contains(queueId);
    }

    /**
     * Ends the doubt about an offset: one beyond what the queue had at the start is reset to there, because consumers that were
     * there before would go on where they were.
     *
     * @return the offset that was put back; empty when it was none
     */
    synchronized OptionalLong settle(int queueId, long endAtStart) {
        Long known = offsets.get(queueId);
        OptionalLong lost = OptionalLong.empty();
        if (known != null && known > endAtStart && isDoubted(queueId)) {
            offsets.put(queueId, endAtStart);
            resets.put(queueId, endAtStart);
            rereads.put(queueId, new Reread(endAtStart, known));
            lost = OptionalLong.of(known);
        }
        // Last, because whoever finds no doubt takes the offset as it is.
        doubted.remove(queueId);
        return lost;
    }

    private static OptionalLong optional(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
