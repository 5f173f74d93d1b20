package io.pharos.broker.core.statelog;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The parts of a master's log that hold records for the state log. A range is opened before its append and closed after
 * it, so no lock is held during the append and no record is confirmed before its range is known. Thread-safe.
 */
final class AppendedRanges {
    /** Reading this much in between is cheaper than another system call. */
    private static final int MAX_GAP_BYTES = 8 * 1024;

    private final Deque<Range> ranges = new ArrayDeque<>();
    private volatile boolean empty = true;

    /** May also cover records of concurrent appends. */
    static final class Range {
        private final long from;
        private volatile long to = Long.MAX_VALUE;

        private Range(long from) {
            this.from = from;
        }

        void closeAt(long offset) {
            to = offset;
        }
    }

    synchronized Range open(LongSupplier logEnd) {
        Range range = new Range(logEnd.getAsLong());
        ranges.add(range);
        empty = false;
        return range;
    }

    boolean isEmpty() {
        return empty;
    }

    /** The merged ranges before an offset, as pairs of start and end. Those that reach beyond it stay. */
    synchronized List<long[]> take(long offset) {
        List<long[]> merged = new ArrayList<>();
        List<Range> unfinished = new ArrayList<>();
        while (!ranges.isEmpty() && ranges.getFirst().from <= offset) {
            Range range = ranges.removeFirst();
            long end = range.to;
            if (end > offset) {
                unfinished.add(range);
                end = offset;
            }
            long[] last = merged.isEmpty() ? null : merged.getLast();
            if (last != null && range.from <= last[1] + MAX_GAP_BYTES) {
                last[1] = Math.max(last[1], end);
            } else {
                merged.add(new long[] {range.from, end});
            }
        }
        for (int i = unfinished.size() - 1; i >= 0; i--) {
            ranges.addFirst(unfinished.get(i));
        }
        empty = ranges.isEmpty();
        return merged;
    }

    /** Removes a range if no other can hold an earlier record. Returns whether it has. */
    synchronized boolean removeIfFirst(Range range) {
        Iterator<Range> all = ranges.iterator();
        boolean isFirst = all.hasNext() && all.next().equals(range) && (!all.hasNext() || all.next().from >= range.to);
        if (isFirst) {
            ranges.removeFirst();
            empty = ranges.isEmpty();
        }
        return isFirst;
    }

    synchronized void clear() {
        ranges.clear();
        empty = true;
    }
}
