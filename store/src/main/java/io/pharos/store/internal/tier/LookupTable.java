package io.pharos.store.internal.tier;

import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Maps non-negative numbers to the data blocks that have a record with such a number: a position in the window, or the hash of a
 * key. A page holds the differences between its sorted numbers and then their blocks, each split into byte planes.
 */
record LookupTable(List<Page> pages) {
    private static final int PAGE_ENTRIES = 16_384;
    private static final int ENTRY_BYTES = 6;

    record Page(int first, Block block) {}

    /** Appends a block to the pack. */
    interface Sink {
        Block append(byte[] content) throws IOException;
    }

    static long entry(int number, int block) {
        return (long) number << Integer.SIZE | block;
    }

    /** Sorts the first {@code count} {@link #entry entries}, and writes their pages. */
    static LookupTable write(long[] entries, int count, Sink sink) throws IOException {
        Arrays.sort(entries, 0, count);
        List<Page> pages = new ArrayList<>();
        for (int from = 0; from < count; from += PAGE_ENTRIES) {
            int size = Math.min(PAGE_ENTRIES, count - from);
            byte[] page = new byte[size * ENTRY_BYTES];
            int first = (int) (entries[from] >>> Integer.SIZE);
            long previous = first;
            for (int i = 0; i < size; i++) {
                long number = entries[from + i] >>> Integer.SIZE;
                long packed = (number - previous) << Short.SIZE | (entries[from + i] & 0xFFFF);
                previous = number;
                for (int plane = 0; plane < ENTRY_BYTES; plane++) {
                    page[plane * size + i] = (byte) (packed >>> (plane * Byte.SIZE));
                }
            }
            pages.add(new Page(first, sink.append(page)));
        }
        return new LookupTable(pages);
    }

    static LookupTable read(DataInputStream in) throws IOException {
        return new LookupTable(Wire.readList(in, page -> new Page(page.readInt(), Block.read(page))));
    }

    void describe(DataOutput out) throws IOException {
        Wire.writeList(pages, out, (page, to) -> {
            to.writeInt(page.first);
            page.block.write(to);
        });
    }

    /** The pages that may have a number. */
    List<Page> pagesOf(int number) {
        return IntStream.range(0, pages.size())
                .filter(i ->
                        pages.get(i).first <= number && (i + 1 == pages.size() || pages.get(i + 1).first >= number))
                .mapToObj(pages::get)
                .toList();
    }

    /** Passes on the blocks that a page has for a number. */
    static void find(Page page, byte[] content, int number, IntConsumer blocks) {
        int size = content.length / ENTRY_BYTES;
        long current = page.first;
        for (int i = 0; i < size && current <= number; i++) {
            long packed = 0;
            for (int plane = 0; plane < ENTRY_BYTES; plane++) {
                packed |= (content[plane * size + i] & 0xFFL) << (plane * Byte.SIZE);
            }
            current += packed >>> Short.SIZE;
            if (current == number) {
                blocks.accept((int) (packed & 0xFFFF));
            }
        }
    }
}
