package io.pharos.broker.send.transaction;

import io.pharos.broker.core.memory.OwnerCounts;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Estimates the heap that the texts of open transactions use. A group or topic counts once. Any thread reads. */
final class NameBytes {
    /** A string and its map entry. */
    private static final int BYTES_PER_NAME = 100;

    private final Map<String, Integer> uses = new HashMap<>();
    private final AtomicLong total = new AtomicLong();

    /** Counts a group with each of its transactions, so it is an upper bound. */
    final OwnerCounts byTopic = new OwnerCounts();

    void add(Half half) {
        byTopic.add(half.topic(), maxBytesOf(half));
        total.addAndGet(bytesOf(half.id()));
        use(half.group());
        use(half.topic());
    }

    void remove(Half half) {
        byTopic.add(half.topic(), -maxBytesOf(half));
        total.addAndGet(-bytesOf(half.id()));
        release(half.group());
        release(half.topic());
    }

    long total() {
        return total.get();
    }

    private void use(String name) {
        if (uses.merge(name, 1, Integer::sum) == 1) {
            total.addAndGet(BYTES_PER_NAME + bytesOf(name));
        }
    }

    private void release(String name) {
        if (uses.computeIfPresent(name, (same, count) -> count > 1 ? count - 1 : null) == null) {
            total.addAndGet(-(BYTES_PER_NAME + bytesOf(name)));
        }
    }

    private static long maxBytesOf(Half half) {
        return bytesOf(half.id()) + BYTES_PER_NAME + bytesOf(half.group());
    }

    private static long bytesOf(String text) {
        return (long) Character.BYTES * text.length();
    }
}
