package io.pharos.remoting;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Back-pressure for large frames, shared by all connections of a server. Once incomplete frames and large requests in
 * progress exceed a threshold, a connection needs a permit to read the rest of its frame. Permits and requests in
 * progress share another such amount, in FIFO order, so some frames always complete. The threshold is at most a quarter
 * of the budget for incomplete frames; the rest absorbs the last read of each paused connection. Thread-safe.
 */
final class InboundLimiter {
    /** Keeps the requests in progress below the 64 MiB of unflushed data at which a broker rejects sends. */
    private static final long MAX_THRESHOLD = 24L << 20;

    private static final int LARGE_REQUEST_BYTES = 256 * 1024;

    private final ByteBudget partialFrames;
    private final long threshold;
    private final Set<Permit> queue = new LinkedHashSet<>();
    private long grantedBytes;
    private volatile long inProgressBytes;

    InboundLimiter(ByteBudget partialFrames) {
        this.partialFrames = partialFrames;
        this.threshold = Math.min(MAX_THRESHOLD, partialFrames.limit() / 4);
    }

    /** The right to read the rest of one frame. */
    static final class Permit {
        private final int bytes;
        private final Runnable onGranted;

        /** {@code onGranted} runs on any thread and must not block. */
        Permit(int bytes, Runnable onGranted) {
            this.bytes = bytes;
            this.onGranted = onGranted;
        }
    }

    boolean isUnderPressure() {
        return partialFrames.used() + inProgressBytes > threshold;
    }

    /** Counts a request when it starts, and with the negated size when it has its response. */
    void addInProgress(int bytes) {
        if (Math.abs(bytes) >= LARGE_REQUEST_BYTES) {
            synchronized (this) {
                inProgressBytes += bytes;
                grant();
            }
        }
    }

    synchronized boolean hasWaiters() {
        return !queue.isEmpty();
    }

    synchronized void request(Permit permit) {
        queue.add(permit);
        grant();
    }

    /** Returns a granted permit or withdraws a queued one. Call once per permit. */
    synchronized void release(Permit permit) {
        if (!queue.remove(permit)) {
            grantedBytes -= permit.bytes;
        }
        grant();
    }

    private void grant() {
        for (Iterator<Permit> waiting = queue.iterator(); waiting.hasNext(); ) {
            Permit next = waiting.next();
            long used = grantedBytes + inProgressBytes;
            if (used > 0 && used + next.bytes > threshold) {
                return;
            }
            waiting.remove();
            grantedBytes += next.bytes;
            next.onGranted.run();
        }
    }
}
