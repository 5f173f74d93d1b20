package io.pharos.store.internal.queue;

import java.io.IOException;

/** Binary search in a consume queue that may have holes. */
public final class QueueSearch {
    private static final int BLOCK = 512;

    private QueueSearch() {}

    /** Says of messages where they are on some scale that rises with their offsets. */
    @FunctionalInterface
    public interface Scale {
        /** Where the message of an entry is, which is no hole; negative when that is not known. */
        long of(Entries entries, int i) throws IOException;
    }

    /** An entry whose position on a scale is known. */
    private record Probe(long offset, long value) {}

    /**
     * Looks for an offset by what is known of its message.
     *
     * @param from not before {@link ConsumeQueue#first()}; files that are deleted meanwhile look like the queue's end
     * @param to where to end
     * @param least position on the scale
     * @return the first offset after all messages that are before that position; {@code to} when all are
     */
    public static long search(ConsumeQueue queue, long from, long to, long least, Scale scale) throws IOException {
        Entries block = new Entries(BLOCK);
        long low = from;
        long high = to;
        while (low < high) {
            long middle = (low + high) >>> 1;
            // What is not known is as old as what stands after it.
            Probe probe = probe(queue, middle, high, scale, block);
            if (probe.offset < high && probe.value < least) {
                low = probe.offset + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The first entry from an offset on whose position is known; {@code to} and a negative position when there is none before it. */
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
                    return new Probe(at + i, value);
                }
            }
            at += block.count();
        }
        return new Probe(to, -1);
    }
}
