package io.pharos.broker.frontend.bridge;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Measures how fast a push consumer finishes its messages. Some SDKs process their cache after they have unregistered, when they can no
 * longer acknowledge. Such a consumer gets only a short backlog, and its keys wait for as long as that backlog takes. Thread-safe.
 */
public final class PushPace {
    /** More than the SDKs have threads by default, so that a burst finds them all at work. */
    private static final int MIN_BACKLOG = 32;

    private static final long BACKLOG_NANOS = Duration.ofSeconds(10).toNanos();

    /** The default time that Kubernetes gives a pod to stop. */
    private static final Duration MIN_FINISH_TIME = Duration.ofSeconds(30);

    private static final Duration MAX_FINISH_TIME = Duration.ofMinutes(5);
    private static final int SAFETY_FACTOR = 2;
    private static final int AVERAGED_MESSAGES = 64;

    private final Clock clock;
    private int held;
    private long delivered;

    /** The highest number of a finished message. The SDKs start their messages in order, so no earlier one waits for a thread. */
    private long started;

    private int samples;

    /** The moving average of the time between two finished messages, without idle time. */
    private double intervalNanos;

    private long progressNanos;
    private long fastestNanos = Long.MAX_VALUE;
    private @Nullable CompletableFuture<Void> progress;

    PushPace(Clock clock) {
        this.clock = clock;
    }

    /** Returns the number of the message. */
    synchronized long delivered() {
        if (held++ == 0) {
            progressNanos = clock.monotonicNanos();
        }
        return ++delivered;
    }

    void finished(long number, long deliveredNanos) {
        CompletableFuture<Void> awaited;
        synchronized (this) {
            long now = clock.monotonicNanos();
            intervalNanos = averageAt(now);
            samples = Math.min(samples + 1, AVERAGED_MESSAGES - 1);
            progressNanos = now;
            fastestNanos = Math.min(fastestNanos, now - deliveredNanos);
            started = Math.max(started, number);
            held--;
            awaited = progress;
            progress = null;
        }
        if (awaited != null) {
            awaited.complete(null);
        }
    }

    private double averageAt(long nowNanos) {
        return intervalNanos + (nowNanos - progressNanos - intervalNanos) / (samples + 1);
    }

    /** A consumer that finishes nothing is getting slower. */
    private double nanosPerMessage() {
        return Math.max(1, held == 0 ? intervalNanos : Math.max(intervalNanos, averageAt(clock.monotonicNanos())));
    }

    /** How many more messages it may get. */
    public synchronized int room() {
        long waiting = delivered - started;
        double byTime = samples == 0 ? 0 : Math.max(BACKLOG_NANOS, 2 * fastestNanos) / nanosPerMessage();
        // A backlog has a further message for each call that is known to run, so that any number of threads can fill
        // up.
        double backlog = Math.max(byTime, (double) Math.max(MIN_BACKLOG, held - waiting));
        // If all of its messages hang, a further one shows whether it has a free thread.
        long probes = held == 0 ? 0 : (clock.monotonicNanos() - progressNanos) / BACKLOG_NANOS;
        return (int) Math.max(0, backlog + probes - waiting);
    }

    /** Completes at once if it has room, and otherwise when it finishes a message, or at a timeout. */
    public synchronized CompletableFuture<Void> awaitRoom(Duration timeout, Scheduler timer) {
        if (room() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (progress == null || progress.isDone()) {
            CompletableFuture<Void> awaited = new CompletableFuture<>();
            Scheduler.Cancellation expiry = timer.schedule(timeout, () -> awaited.complete(null));
            CompletableFuture<Void> unused = awaited.thenRun(expiry::cancel);
            progress = awaited;
        }
        return progress;
    }

    /** How long it may still work on the messages that it holds. */
    synchronized long finishMillis() {
        long millis = (long) (SAFETY_FACTOR * nanosPerMessage() * held / 1e6);
        return Math.max(MIN_FINISH_TIME.toMillis(), Math.min(millis, MAX_FINISH_TIME.toMillis()));
    }
}
