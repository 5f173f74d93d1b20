package io.pharos.store.tier;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Ranges of the log whose windows have no unexpired message of a queue. It need not know all of them. Immutable. */
final class Gaps {
    static final Gaps NONE = new Gaps(new long[0]);

    /** The start and the end of each range, ascending. */
    private final long[] bounds;

    private Gaps(long[] bounds) {
        this.bounds = bounds;
    }

    int size() {
        return bounds.length / 2;
    }

    long from(int gap) {
        return bounds[2 * gap];
    }

    long to(int gap) {
        return bounds[2 * gap + 1];
    }

    /** Adds a range after all others. Beyond a limit, the shortest ones are forgotten. */
    Gaps plus(long from, long to, int maxGaps) {
        Gaps all = this;
        if (from < to) {
            all = new Gaps(Arrays.copyOf(bounds, bounds.length + 2));
            all.bounds[bounds.length] = from;
            all.bounds[bounds.length + 1] = to;
        }
        return all.size() <= maxGaps ? all : all.longest(maxGaps - maxGaps / 8);
    }

    private Gaps longest(int count) {
        return of(IntStream.range(0, size())
                .boxed()
                .sorted(Comparator.comparingLong(gap -> from(gap) - to(gap)))
                .limit(count)
                .mapToInt(Integer::intValue)
                .sorted());
    }

    private Gaps of(IntStream gaps) {
        return new Gaps(gaps.mapToObj(gap -> LongStream.of(from(gap), to(gap)))
                .flatMapToLong(range -> range)
                .toArray());
    }

    /** Makes everything before a log offset one gap. */
    Gaps before(long end) {
        long[] later = of(IntStream.range(0, size()).filter(gap -> to(gap) > end)).bounds;
        if (later.length > 0 && later[0] <= end) {
            later[0] = 0;
            return new Gaps(later);
        }
        return new Gaps(
                LongStream.concat(LongStream.of(0, end), LongStream.of(later)).toArray());
    }

    /** The packs that are in no gap, as a view. */
    List<Pack> filter(List<Pack> packs) {
        if (bounds.length == 0) {
            return packs;
        }
        // For each stretch between two gaps, its first index in the result and the number of packs skipped before it.
        NavigableMap<Integer, Integer> skippedBefore = new TreeMap<>(Map.of(0, 0));
        int skipped = 0;
        for (int gap = 0; gap < size(); gap++) {
            int first = RunSearch.firstEndingAfter(packs, from(gap));
            int start = first - skipped;
            skipped += RunSearch.firstEndingAfter(packs, to(gap)) - first;
            skippedBefore.put(start, skipped);
        }
        int size = packs.size() - skipped;
        return new AbstractList<>() {
            @Override
            public Pack get(int index) {
                return packs.get(index + skippedBefore.floorEntry(index).getValue());
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    static Gaps read(DataInput in) throws IOException {
        long[] bounds = new long[2 * in.readUnsignedShort()];
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = in.readLong();
        }
        return new Gaps(bounds);
    }

    void write(DataOutput out) throws IOException {
        out.writeShort(size());
        for (long bound : bounds) {
            out.writeLong(bound);
        }
    }
}
