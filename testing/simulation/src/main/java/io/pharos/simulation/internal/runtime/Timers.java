package io.pharos.simulation.internal.runtime;

import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Actions that wait for their virtual time. Those with one deadline run in the order of their creation. */
final class Timers {
    private static final int MIN_PURGE_SIZE = 4_096;

    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private long created;
    private int purgeSize = MIN_PURGE_SIZE;

    /** A virtual thread expects a future for its timeout, but only ever cancels it. */
    static final class Timer implements Future<Void>, Comparable<Timer> {
        final long dueNanos;
        private final long sequence;
        private @Nullable Runnable action;

        private Timer(long dueNanos, long sequence, Runnable action) {
            this.dueNanos = dueNanos;
            this.sequence = sequence;
            this.action = action;
        }

        void fire() {
            Runnable due = action;
            action = null;
            if (due != null) {
                due.run();
            }
        }

        @Override
        public int compareTo(Timer other) {
            int byTime = Long.compare(dueNanos, other.dueNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }

        @Override
        public boolean cancel(boolean interrupt) {
            action = null;
            return true;
        }

        @Override
        public boolean isCancelled() {
            return isDone();
        }

        @Override
        public boolean isDone() {
            return action == null;
        }

        @Override
        public Void get() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Void get(long timeout, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }
    }

    Timer add(long dueNanos, Runnable action) {
        if (queue.size() >= purgeSize) {
            queue.removeIf(Timer::isDone);
            purgeSize = Math.max(MIN_PURGE_SIZE, 2 * queue.size());
        }
        Timer timer = new Timer(dueNanos, created++, action);
        queue.add(timer);
        return timer;
    }

    void clear() {
        queue.clear();
    }

    /** Removes the earliest timer if it is due by the given time. */
    @Nullable
    Timer poll(long untilNanos) {
        while (!queue.isEmpty() && queue.element().isDone()) {
            queue.remove();
        }
        return queue.isEmpty() || queue.element().dueNanos > untilNanos ? null : queue.remove();
    }
}
