package io.pharos.broker.consume.lite;

import java.util.Arrays;

/** A sparse array of longs that are 0 at first. It grows by pages, so growth copies no values. Not thread-safe. */
final class PagedLongs {
    static final int PAGE = 512;

    private long[][] pages = new long[0][];
    private int allocated;

    long get(int index) {
        return hasPage(index) ? pages[index / PAGE][index % PAGE] : 0;
    }

    void set(int index, long value) {
        if (value == get(index)) {
            return;
        }
        int page = index / PAGE;
        if (page >= pages.length) {
            pages = Arrays.copyOf(pages, Math.max(page + 1, 2 * pages.length));
        }
        if (pages[page] == null) {
            pages[page] = new long[PAGE];
            allocated++;
        }
        pages[page][index % PAGE] = value;
    }

    /** Whether setting an index takes no further memory. */
    boolean hasPage(int index) {
        return index / PAGE < pages.length && pages[index / PAGE] != null;
    }

    PagedLongs copy() {
        PagedLongs copy = new PagedLongs();
        copy.pages = Arrays.stream(pages)
                .map(page -> page == null ? null : page.clone())
                .toArray(long[][]::new);
        copy.allocated = allocated;
        return copy;
    }

    long bytes() {
        return (long) allocated * PAGE * Long.BYTES + (long) pages.length * Integer.BYTES;
    }
}
