package io.pharos.store.queue;

import java.io.IOException;

/** Binary search in a consume queue that may have holes. */
public final class QueueSearch {
    private static final int BLOCK = 512;

    private QueueSearch() {}

    /** Maps messages to values that rise with their queue offsets. */
    @FunctionalInterface
    public interface Scale {
        /** Returns the value for an entry that is not a hole; negative if it is unknown. */
        long of(Entries entries, int i) throws IOException;
    }

    /** An entry whose value is known. */
    private record Probe(long offset, long end, long value) {}

    /**
     * Finds a queue offset by the value of its message.
     *
     * @param from not before {@link ConsumeQueue#first()}; files that are deleted meanwhile look like the queue's end
     * @param to the end of the range to search
     * @param target the value to search for
     * @return the first offset after all messages with a lower value; {@code to} if all values are lower
     */
    public static long search(ConsumeQueue queue, long from, long to, long target, Scale scale) throws IOException {
        Entries block = new Entries(BLOCK);
        long low = from;
        long high = to;
        while (low < high) {
            long middle = (low + high) >>> 1;
            // An entry with an unknown value counts as equal to the next known one.
            Probe probe = probe(queue, middle, high, scale, block);
            if (probe.offset < high && probe.value < target) {
                low = Math.min(to, probe.end);
            } else {
                high = Math.min(middle, probe.offset);
            }
        }
        return low;
    }

    /**
     * Returns the first entry from an offset on whose value is known; {@code to} and a negative value if there is none.
     */
    private static Probe probe(ConsumeQueue queue, long from, long to, Scale scale, Entries block) throws IOException {
        long at = from;
        while (at < to) {
            queue.read(at, to, block);
            if (block.count() == 0) {
                break;
            }
            for (int i = 0; i < block.count(); i++) {
                long value = block.isHole(i) ? -1 : scale.of(block, i);
                if (value >= 0) {
                    return new Probe(block.offset(i), block.end(i), value);
                }
            }
            at = block.end(block.count() - 1);
        }
        return new Probe(to, to, -1);
    }
}
