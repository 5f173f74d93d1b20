package io.pharos.store.index;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The keys of appended batches until they are indexed, in log order. Those that do not fit are read from the log. Thread-safe. */
final class RecentKeys {
    private static final int MAX_BYTES = 4 << 20;

    private final Deque<BatchKeys> batches = new ArrayDeque<>();
    private long bytes;

    synchronized void add(BatchKeys batch) {
        if (bytes + batch.heapBytes() <= MAX_BYTES) {
            batches.add(batch);
            bytes += batch.heapBytes();
        }
    }

    /** The first batch that starts at or after a log offset. Earlier ones are dropped. */
    synchronized @Nullable BatchKeys firstFrom(long offset) {
        while (!batches.isEmpty() && batches.getFirst().from() < offset) {
            bytes -= batches.removeFirst().heapBytes();
        }
        return batches.peekFirst();
    }

    synchronized void clear() {
        batches.clear();
        bytes = 0;
    }
}
