package io.pharos.remoting;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Back-pressure for large frames, shared by all connections of a server. Once incomplete frames use a quarter of their
 * budget, a connection needs a permit to read the rest of its frame. Permits cover another quarter and are granted in
 * FIFO order, so some frames always complete. The remaining half absorbs the last read of each paused connection.
 * Thread-safe.
 */
final class InboundLimiter {
    private final ByteBudget partialFrames;
    private final long quarter;
    private final Set<Permit> queue = new LinkedHashSet<>();
    private long grantedBytes;

    InboundLimiter(ByteBudget partialFrames) {
        this.partialFrames = partialFrames;
        this.quarter = partialFrames.limit() / 4;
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
        return partialFrames.used() > quarter;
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
            if (grantedBytes > 0 && grantedBytes + next.bytes > quarter) {
                return;
            }
            waiting.remove();
            grantedBytes += next.bytes;
            next.onGranted.run();
        }
    }
}
