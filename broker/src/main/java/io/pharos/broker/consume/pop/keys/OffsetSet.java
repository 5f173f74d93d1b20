package io.pharos.broker.consume.pop.keys;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.Arrays;

/** A set of queue offsets that grows only at its end, as the words of a bitmap that are in use. Not thread-safe. */
public final class OffsetSet {
    private static final int WORD_SHIFT = 6;
    private static final int MIN_CAPACITY = 8;
    private static final long[] NONE = new long[0];

    /** For each word, its first offset divided by 64, ascending. */
    private long[] indexes = NONE;

    private long[] words = NONE;

    /** The slots in use are those from first to before end. The first word is not 0. */
    private int first;

    private int end;
    private int emptyWords;
    private long size;

    public long size() {
        return size;
    }

    public long bytes() {
        return 2L * Long.BYTES * words.length;
    }

    public boolean contains(long offset) {
        int slot = size == 0 ? -1 : Arrays.binarySearch(indexes, first, end, offset >>> WORD_SHIFT);
        return slot >= 0 && (words[slot] & (1L << offset)) != 0;
    }

    /** The lowest element from an offset on; {@link Long#MAX_VALUE} for none. */
    public long ceiling(long offset) {
        for (int slot = slotFrom(offset); slot < end; slot++) {
            long bits = words[slot] & mask(indexes[slot], offset, Long.MAX_VALUE);
            if (bits != 0) {
                return (indexes[slot] << WORD_SHIFT) + Long.numberOfTrailingZeros(bits);
            }
        }
        return Long.MAX_VALUE;
    }

    /** The number of elements below an offset. */
    public long countBefore(long offset) {
        long count = 0;
        for (int slot = first; slot < end && (indexes[slot] << WORD_SHIFT) < offset; slot++) {
            count += Long.bitCount(words[slot] & mask(indexes[slot], 0, offset));
        }
        return count;
    }

    /** Adds the offsets from one to before another, which are higher than all that were ever added. */
    public void append(long from, long to) {
        for (long index = from >>> WORD_SHIFT; from < to && index << WORD_SHIFT < to; index++) {
            appendWord(index, mask(index, from, to));
        }
    }

    private void appendWord(long index, long bits) {
        size += Long.bitCount(bits);
        if (end > first && indexes[end - 1] == index) {
            emptyWords -= words[end - 1] == 0 ? 1 : 0;
            words[end - 1] |= bits;
            return;
        }
        if (end == words.length) {
            compact();
        }
        indexes[end] = index;
        words[end++] = bits;
    }

    /** Removes the offsets from one to before another. */
    public void remove(long from, long to) {
        for (int slot = slotFrom(from); slot < end && indexes[slot] << WORD_SHIFT < to; slot++) {
            long bits = words[slot] & mask(indexes[slot], from, to);
            words[slot] ^= bits;
            size -= Long.bitCount(bits);
            emptyWords += bits != 0 && words[slot] == 0 ? 1 : 0;
        }
        while (first < end && words[first] == 0) {
            first++;
        }
        if (emptyWords > MIN_CAPACITY && emptyWords > end / 2) {
            compact();
        }
    }

    private int slotFrom(long offset) {
        int slot = Arrays.binarySearch(indexes, first, end, offset >>> WORD_SHIFT);
        return slot < 0 ? -slot - 1 : slot;
    }

    /** The bits of a word that lie in a range which reaches it. */
    private static long mask(long index, long from, long to) {
        long start = index << WORD_SHIFT;
        return (from > start ? -1L << from : -1L) & (to - start < Long.SIZE ? (1L << to) - 1 : -1L);
    }

    private void compact() {
        int kept = 0;
        for (int slot = first; slot < end; slot++) {
            if (words[slot] != 0) {
                indexes[kept] = indexes[slot];
                words[kept++] = words[slot];
            }
        }
        first = 0;
        end = kept;
        emptyWords = 0;
        indexes = Arrays.copyOf(indexes, kept + kept / 2 + MIN_CAPACITY);
        words = Arrays.copyOf(words, indexes.length);
    }

    /** Writes the number of words, and for each the difference of its index from the one before, and its bits. */
    public void write(Encoder out) {
        out.number((long) end - emptyWords);
        long index = 0;
        for (int slot = first; slot < end; slot++) {
            if (words[slot] != 0) {
                out.number(indexes[slot] - index).number(words[slot]);
                index = indexes[slot];
            }
        }
    }

    /** Fills an empty set with what {@link #write} has written. */
    public void load(Decoder in) {
        long index = 0;
        for (int left = in.count(); left > 0; left--) {
            index += in.number();
            appendWord(index, in.number());
        }
    }
}
