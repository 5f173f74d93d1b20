package io.pharos.client.consumer;

import io.pharos.client.internal.Futures;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/** Hands queues with deliverable messages to listener threads and polls, in turn. Call it under the consumer's lock. */
final class Inbox {
    private final ConsumerContext context;
    private final Deque<AssignedQueue> deliverable = new ArrayDeque<>();
    private final Condition changed;
    private int waiting;
    private boolean isWaking;
    private boolean closed;
    private boolean paused;
    private boolean throttled;

    Inbox(ConsumerContext context) {
        this.context = context;
        changed = context.guard.newCondition();
    }

    /** Lists the queue if it has a message to deliver. */
    void offer(AssignedQueue queue) {
        if (!queue.listed && isDeliverable(queue)) {
            queue.listed = true;
            deliverable.add(queue);
            wakeOne();
        }
    }

    /**
     * Wakes one thread at a time, which wakes the next if work is left. A fast listener has often finished by then, and waking
     * a thread for each message would cost more than its calls.
     */
    private void wakeOne() {
        if (!isWaking && waiting > 0 && !deliverable.isEmpty() && !isHeld()) {
            isWaking = true;
            changed.signal();
        }
    }

    /** Removes the next queue, which the caller offers again after use. Null at the timeout, or once closed. */
    @Nullable
    AssignedQueue take(long timeoutNanos) {
        try {
            return next(timeoutNanos);
        } finally {
            wakeOne();
        }
    }

    private @Nullable AssignedQueue next(long timeoutNanos) {
        long remaining = timeoutNanos;
        while (!closed && ((!isHeld() && !deliverable.isEmpty()) || remaining > 0)) {
            AssignedQueue queue = isHeld() ? null : deliverable.poll();
            if (queue != null) {
                queue.listed = false;
                if (isDeliverable(queue)) {
                    return queue;
                }
                continue;
            }
            waiting++;
            try {
                remaining = changed.awaitNanos(remaining);
            } catch (InterruptedException interrupted) {
                throw Futures.interrupted(interrupted);
            } finally {
                waiting--;
                isWaking = false;
            }
        }
        return null;
    }

    /** While it is paused, {@link #take} waits. */
    void setPaused(boolean value) {
        paused = value;
        changed.signalAll();
    }

    /** As {@link #setPaused}, while the listener has its maximum of unacknowledged calls. */
    void setThrottled(boolean value) {
        if (throttled && !value) {
            changed.signalAll();
        }
        throttled = value;
    }

    private boolean isHeld() {
        return paused || throttled;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        changed.signalAll();
    }

    private boolean isDeliverable(AssignedQueue queue) {
        return queue.isDeliverable(context.settings.mode() == ConsumerSettings.Mode.ORDERED)
                && QueueLocks.mayConsume(context, queue);
    }
}
