package io.pharos.client.producer;

import io.pharos.client.internal.Guard;
import java.time.Duration;

/**
 * Keeps the requests of a busy topic apart by the producer's linger time, so that they have more messages. The first message
 * after a pause does not wait. Call it under the topic's lock.
 */
final class Linger {
    private final long nanos;
    private final int maxBytes;
    private final Guard guard;
    private final Runnable dispatch;
    private long notBeforeNanos;
    private boolean isHolding;
    private boolean hasTimer;
    private long heldBytes;

    /** {@code dispatch} sends the messages that have waited. */
    Linger(ProducerSettings settings, Guard guard, long nowNanos, Runnable dispatch) {
        nanos = settings.linger().toNanos();
        maxBytes = settings.maxBatchBytes();
        this.guard = guard;
        this.dispatch = dispatch;
        // The first message was sent before this object was made.
        notBeforeNanos = nowNanos - settings.sendTimeout().toNanos();
    }

    void requestSent(long nowNanos) {
        notBeforeNanos = nowNanos + nanos;
    }

    /** While it is, no request may be sent. */
    boolean isHolding() {
        return isHolding;
    }

    /**
     * Returns whether it takes care of the dispatch of a new message.
     *
     * @param startsBatch whether the message would otherwise leave with less than a full batch
     */
    boolean holds(PendingSend send, boolean startsBatch) {
        if (!isHolding && (nanos == 0 || !startsBatch || send.startNanos - notBeforeNanos >= 0)) {
            return false;
        }
        isHolding = true;
        heldBytes += send.wireBytes;
        if (send.synchronous || send.solo || heldBytes >= maxBytes) {
            release();
        } else if (!hasTimer) {
            hasTimer = true;
            guard.after(Duration.ofNanos(Math.min(nanos, notBeforeNanos - send.startNanos)), () -> {
                hasTimer = false;
                release();
            });
        }
        return true;
    }

    private void release() {
        isHolding = false;
        heldBytes = 0;
        dispatch.run();
    }
}
