package io.pharos.remoting;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded, named pool for work that may block or take long. When its queue is full it rejects a task with
 * {@link java.util.concurrent.RejectedExecutionException}, which the dispatcher turns into SYSTEM_BUSY. Thread-safe.
 */
public final class WorkerPool implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** The number of threads that may wait for a remote service, in addition to the working threads. */
    private static final int MAX_REMOTE_WAITS = 128;

    private final String name;
    private final int capacity;
    private final Clock clock;
    private final ThreadPoolExecutor executor;

    /**
     * Creates a pool; threads start when there is work.
     *
     * @param name prefix of the threads' names
     * @param threads the maximum number of threads; 1 or more
     * @param queueCapacity tasks that may wait; 1 or more
     */
    public WorkerPool(String name, int threads, int queueCapacity) {
        this(name, threads, queueCapacity, Clock.system());
    }

    /**
     * Creates a pool.
     *
     * @param clock measures how long tasks wait
     */
    public WorkerPool(String name, int threads, int queueCapacity, Clock clock) {
        this.name = name;
        this.capacity = queueCapacity;
        this.clock = clock;
        AtomicInteger number = new AtomicInteger();
        RemoteWaits.Policy waits = new SpareThreads();
        this.executor = new ThreadPoolExecutor(
                threads, threads, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(queueCapacity), task -> {
                    Thread thread =
                            new Thread(() -> RemoteWaits.run(waits, task), name + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        executor.allowCoreThreadTimeOut(true);
    }

    /** Adds a thread for each one that waits for a remote service, so that the other tasks do not wait too. */
    private final class SpareThreads implements RemoteWaits.Policy {
        private int waiting;

        @Override
        public synchronized boolean tryBegin() {
            if (waiting == MAX_REMOTE_WAITS) {
                return false;
            }
            waiting++;
            executor.setMaximumPoolSize(executor.getMaximumPoolSize() + 1);
            executor.setCorePoolSize(executor.getMaximumPoolSize());
            return true;
        }

        @Override
        public synchronized void end() {
            waiting--;
            executor.setCorePoolSize(executor.getMaximumPoolSize() - 1);
            executor.setMaximumPoolSize(executor.getCorePoolSize());
        }
    }

    /** A task and the time of its submission. */
    private record QueuedTask(Runnable task, long sinceNanos) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(new QueuedTask(task, clock.monotonicNanos()));
    }

    /** Name of the pool. */
    public String name() {
        return name;
    }

    /** The number of queued tasks. */
    public int backlog() {
        return executor.getQueue().size();
    }

    /** The capacity of the queue. */
    public int capacity() {
        return capacity;
    }

    /** How long the oldest queued task has been waiting, in milliseconds; 0 if the queue is empty. */
    public long waitingMillis() {
        return executor.getQueue().peek() instanceof QueuedTask next
                ? (clock.monotonicNanos() - next.sinceNanos) / 1_000_000
                : 0;
    }

    /** Rejects new tasks, and waits up to ten seconds for the accepted ones. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.warn("worker pool did not stop name=[{}] waitedSeconds=[{}]", name, CLOSE_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }
}
