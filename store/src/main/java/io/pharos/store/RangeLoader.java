package io.pharos.store;

import io.pharos.store.file.FileReads;
import io.pharos.store.file.PagePrefetch;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.Entries;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Loads the records of one read into the page cache. Neighboring records are read by one system call: the kernel treats
 * many small reads in a row as a scan of the whole file, and reads ahead into other topics. Scattered ranges are
 * prefetched together, so that the reader waits for the disk about once. Nothing beyond the read's limits is loaded, so
 * a consumer group's quota covers the prefetch too. Not thread-safe.
 */
final class RangeLoader {
    /** A smaller gap shares pages with its neighbors anyway. */
    private static final int MAX_GAP_BYTES = 4_096;

    private final Entries entries;
    private final TagFilter filter;

    /** The ranges that the reader has not reached yet. */
    private final Queue<Range> planned = new ArrayDeque<>(0);

    /** The entries before this index lie in the current range or in earlier ones. */
    private int rangeEnd;

    private boolean isRangeReadable;

    /** Neighboring records of a segment. {@code endEntry} is the index after that of the last one's entry. */
    private record Range(int from, int bytes, int endEntry) {}

    RangeLoader(Entries entries, TagFilter filter) {
        this.entries = entries;
        this.filter = filter;
    }

    /**
     * Loads the record of an entry, in rising order of entries. Returns false if the disk cannot read it.
     *
     * @param maxMessages with {@code maxBytes}, limits the records that are loaded, from this one on
     */
    boolean load(Segment segment, int index, int maxMessages, int maxBytes) throws IOException {
        while (index >= rangeEnd) {
            if (planned.isEmpty()) {
                plan(segment, index, maxMessages, maxBytes);
            }
            Range range = planned.remove();
            rangeEnd = range.endEntry;
            isRangeReadable = index < rangeEnd && segment.load(range.from, range.bytes);
        }
        return isRangeReadable || segment.load(segment.index(entries.physical(index)), entries.size(index));
    }

    /** Divides the next records of a segment into ranges. */
    private void plan(Segment segment, int first, int maxMessages, int maxBytes) {
        long start = entries.physical(first);
        long end = Math.min(segment.end(), start + entries.size(first));
        long bytes = end - start;
        long messages = entries.end(first) - entries.offset(first);
        int i = first + 1;
        for (; i < entries.count() && messages < maxMessages; i++) {
            if (entries.isHole(i) || (entries.hasCommonCode(i) && !filter.matches(entries.tagsCode(i)))) {
                continue;
            }
            long physical = entries.physical(i);
            int size = entries.size(i);
            bytes += size;
            if (bytes > maxBytes || physical < end || physical > segment.end() - size) {
                break;
            }
            if (physical - end > MAX_GAP_BYTES || physical + size - start > FileReads.STEP) {
                add(segment, start, end, i, true);
                start = physical;
            }
            end = physical + size;
            messages += entries.end(i) - entries.offset(i);
        }
        // A single range is left to the kernel's read-ahead, which suits a topic that has the log to itself.
        add(segment, start, end, i, !planned.isEmpty());
    }

    private void add(Segment segment, long start, long end, int endEntry, boolean prefetch) {
        Range range = new Range(segment.index(start), (int) (end - start), endEntry);
        planned.add(range);
        if (prefetch) {
            PagePrefetch.start(segment.map(), range.from, range.bytes);
        }
    }
}
