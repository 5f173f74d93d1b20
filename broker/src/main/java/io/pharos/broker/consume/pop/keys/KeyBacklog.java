package io.pharos.broker.consume.pop.keys;

import java.util.Arrays;

/** The waiting messages of one key, oldest first. Not thread-safe. */
final class KeyBacklog {
    /** The object, its array's header and its entry in a map. */
    private static final int FIXED_BYTES = 120;

    private static final int SHRINK_FROM_SLOTS = 16;

    final long key;
    private long[] ring = new long[2];
    private int first;
    private int size;

    KeyBacklog(long key) {
        this.key = key;
    }

    int size() {
        return size;
    }

    /** An empty backlog is discarded. */
    long bytes() {
        return size == 0 ? 0 : FIXED_BYTES + (long) Long.BYTES * ring.length;
    }

    void add(long message) {
        if (size == ring.length) {
            resize(size + size / 2);
        }
        ring[(first + size++) % ring.length] = message;
    }

    void addFirst(long message) {
        if (size == ring.length) {
            resize(size + size / 2);
        }
        first = (first + ring.length - 1) % ring.length;
        ring[first] = message;
        size++;
    }

    long[] peek(int max) {
        long[] oldest = new long[Math.min(max, size)];
        Arrays.setAll(oldest, index -> ring[(first + index) % ring.length]);
        return oldest;
    }

    /** There must be a message. */
    long remove() {
        long message = ring[first];
        first = (first + 1) % ring.length;
        if (--size < ring.length / 2 && ring.length > SHRINK_FROM_SLOTS) {
            resize(size + size / 2);
        }
        return message;
    }

    private void resize(int slots) {
        long[] next = new long[slots];
        int head = Math.min(size, ring.length - first);
        System.arraycopy(ring, first, next, 0, head);
        System.arraycopy(ring, 0, next, head, size - head);
        ring = next;
        first = 0;
    }
}
