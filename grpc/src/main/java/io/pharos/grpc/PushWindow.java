package io.pharos.grpc;

import io.pharos.base.Scheduler;
import io.pharos.protocol.broker.PopMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sizes and times the receives of an unordered push consumer, so that it neither idles nor gets large responses while it
 * is slow. See {@link Sdk#pausesWhenCacheIsFull}. Thread-safe.
 */
final class PushWindow {
    /** What the consumer asks for while its cache has room. */
    static final int BATCH_SIZE = 256;

    static final Duration MAX_DELAY = Duration.ofMillis(20);

    private static final int FREED_PART = 4;

    private int finishedSinceReceive;
    private int missing;
    private @Nullable CompletableFuture<Void> room;

    /** How many messages a receive gets. One slot of the cache stays free if possible. */
    synchronized int grant(int requested) {
        int earned = Math.max(PopMessage.MAX_MESSAGES, 2 * finishedSinceReceive);
        finishedSinceReceive = 0;
        return Math.max(1, Math.min(requested - 1, earned));
    }

    /** Completes when a receive should pop. With a nearly full cache, that is when a quarter is free, or after {@link #MAX_DELAY}. */
    synchronized CompletableFuture<Void> awaitRoom(int requested, int held, Scheduler timer) {
        if (requested >= PopMessage.MAX_MESSAGES || held <= requested) {
            return CompletableFuture.completedFuture(null);
        }
        if (room == null || room.isDone()) {
            CompletableFuture<Void> awaited = new CompletableFuture<>();
            Scheduler.Cancellation timeout = timer.schedule(MAX_DELAY, () -> awaited.complete(null));
            CompletableFuture<Void> unused = awaited.thenRun(timeout::cancel);
            room = awaited;
            missing = held / FREED_PART;
        }
        return room;
    }

    /** A message has left the consumer's cache. */
    void finished() {
        CompletableFuture<Void> reached;
        synchronized (this) {
            finishedSinceReceive = Math.min(finishedSinceReceive + 1, BATCH_SIZE);
            if (room == null || --missing > 0) {
                return;
            }
            reached = room;
            room = null;
        }
        reached.complete(null);
    }
}
