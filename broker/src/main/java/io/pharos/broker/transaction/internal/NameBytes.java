package io.pharos.broker.transaction.internal;

import java.util.HashMap;
import java.util.Map;

/** Estimates the heap that the texts of open transactions use. A group or topic counts once. Not thread-safe. */
final class NameBytes {
    /** A string and its map entry. */
    private static final int BYTES_PER_NAME = 100;

    private final Map<String, Integer> uses = new HashMap<>();
    private long total;

    void add(Half half) {
        total += bytesOf(half.id());
        use(half.group());
        use(half.topic());
    }

    void remove(Half half) {
        total -= bytesOf(half.id());
        release(half.group());
        release(half.topic());
    }

    long total() {
        return total;
    }

    private void use(String name) {
        if (uses.merge(name, 1, Integer::sum) == 1) {
            total += BYTES_PER_NAME + bytesOf(name);
        }
    }

    private void release(String name) {
        if (uses.computeIfPresent(name, (same, count) -> count > 1 ? count - 1 : null) == null) {
            total -= BYTES_PER_NAME + bytesOf(name);
        }
    }

    private static long bytesOf(String text) {
        return (long) Character.BYTES * text.length();
    }
}
