package io.pharos.client.internal;

import io.pharos.base.Scheduler;
import io.pharos.client.error.PharosException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock over the state of one consumer, or one topic of a producer. Responses and timers enter through it, so the code
 * that it guards is single-threaded. Nothing blocks or calls the application while holding it.
 */
public final class Guard {
    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

    private final ReentrantLock lock = new ReentrantLock();
    private final Scheduler scheduler;

    public Guard(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public void run(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    public <T> T get(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    public Condition newCondition() {
        return lock.newCondition();
    }

    /** Runs an action under the lock after a delay. */
    public void after(Duration delay, Runnable action) {
        try {
            scheduler.schedule(delay, () -> run(action));
        } catch (RejectedExecutionException closed) {
            LOG.debug("task dropped because the client is closed", closed);
        }
    }

    public Scheduler.Cancellation every(Duration period, Runnable action) {
        return scheduler.every(period, () -> run(action));
    }

    /** Handles a future's outcome under the lock, and never in the middle of the code that made the request. */
    public <T> void when(CompletableFuture<T> future, Consumer<T> onSuccess, Consumer<PharosException> onFailure) {
        CompletableFuture<T> unused = future.whenComplete((value, failure) -> enter(
                failure == null ? () -> onSuccess.accept(value) : () -> onFailure.accept(Futures.typed(failure))));
    }

    /** Runs an action under the lock: now, or on the scheduler if this thread already holds the lock. */
    public void enter(Runnable action) {
        if (lock.isHeldByCurrentThread()) {
            after(Duration.ZERO, action);
            return;
        }
        try {
            run(action);
        } catch (RuntimeException bug) {
            LOG.error("response handler failed", bug);
        }
    }
}
