package io.pharos.store.tier;

import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.BiConsumer;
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

    /** Writes the pages of sorted {@link #entry entries}. */
    static LookupTable write(PrimitiveIterator.OfLong sorted, Sink sink) throws IOException {
        long[] entries = new long[PAGE_ENTRIES];
        List<Page> pages = new ArrayList<>();
        while (sorted.hasNext()) {
            int size = 0;
            while (size < PAGE_ENTRIES && sorted.hasNext()) {
                entries[size++] = sorted.nextLong();
            }
            byte[] page = new byte[size * ENTRY_BYTES];
            int first = (int) (entries[0] >>> Integer.SIZE);
            long previous = first;
            for (int i = 0; i < size; i++) {
                long number = entries[i] >>> Integer.SIZE;
                long packed = (number - previous) << Short.SIZE | (entries[i] & 0xFFFF);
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

    /** Passes on the numbers of a range that a page has, each with its block. */
    static void find(Page page, byte[] content, int low, int high, BiConsumer<Integer, Integer> blocks) {
        int size = content.length / ENTRY_BYTES;
        long current = page.first;
        for (int i = 0; i < size && current <= high; i++) {
            long packed = 0;
            for (int plane = 0; plane < ENTRY_BYTES; plane++) {
                packed |= (content[plane * size + i] & 0xFFL) << (plane * Byte.SIZE);
            }
            current += packed >>> Short.SIZE;
            if (current >= low && current <= high) {
                blocks.accept((int) current, (int) (packed & 0xFFFF));
            }
        }
    }
}
