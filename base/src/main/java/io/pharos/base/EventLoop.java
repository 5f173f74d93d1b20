package io.pharos.base;

import io.pharos.base.internal.BackgroundJob;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A named daemon thread that runs tasks one at a time, and so owns a piece of single-threaded state.
 *
 * <p>Thread-safe. Tasks run in submission order, and delayed tasks are queued when they are due. A task that throws is
 * logged and does not stop the loop. After {@link #close()}, submissions are rejected with
 * {@link RejectedExecutionException}. Tasks that were accepted before still run, but delayed ones are dropped.
 */
public final class EventLoop implements Executor, Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final ScheduledThreadPoolExecutor executor;
    private final Set<BackgroundJob> periodic = ConcurrentHashMap.newKeySet();

    /**
     * Starts the loop.
     *
     * @param name of the thread, as seen in thread dumps
     */
    public EventLoop(String name) {
        this.name = name;
        this.executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.AbortPolicy());
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        // execute() of this executor is a delayed task of delay zero: accepted ones must survive close().
        executor.prestartAllCoreThreads();
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(guarded(task));
    }

    /**
     * Runs a task on the loop and returns its result.
     *
     * @return completes with the result, or exceptionally with what the task threw. A rejected task completes with
     *     {@link RejectedExecutionException}
     */
    public <T> CompletableFuture<T> submit(Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(task.get());
                } catch (RuntimeException | Error failure) {
                    result.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException refused) {
            result.completeExceptionally(refused);
        }
        return result;
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
        ScheduledFuture<?> future = executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public Cancellation every(Duration period, Runnable task) {
        long nanos = period.toNanos();
        BackgroundJob job = new BackgroundJob("periodic task of thread " + name);
        Runnable watched = () -> {
            try {
                task.run();
                job.succeeded();
            } catch (RuntimeException | Error failure) {
                job.failed(failure);
                throw failure;
            }
        };
        ScheduledFuture<?> future =
                executor.scheduleWithFixedDelay(guarded(watched), nanos, nanos, TimeUnit.NANOSECONDS);
        periodic.add(job);
        return () -> {
            future.cancel(false);
            periodic.remove(job);
        };
    }

    /** One line for each periodic task whose last run has thrown, with the cause. */
    public List<String> failingJobs() {
        return BackgroundJob.failing(periodic.stream());
    }

    /** The number of queued tasks, including delayed ones. */
    public int backlog() {
        return executor.getQueue().size();
    }

    /**
     * Runs the accepted tasks, then stops the thread. It waits up to ten seconds, so do not call it from the loop
     * itself.
     */
    @Override
    public void close() {
        executor.shutdown();
        boolean interrupted = false;
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.warn("event loop did not stop name=[{}] waitedSeconds=[{}]", name, CLOSE_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException stop) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                LOG.error("event loop task failed loop=[{}]", name, failure);
            }
        };
    }
}
