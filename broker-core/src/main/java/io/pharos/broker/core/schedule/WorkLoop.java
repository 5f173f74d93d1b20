package io.pharos.broker.core.schedule;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.core.role.MasterService;
import io.pharos.remoting.LogLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a master's {@link ScheduledWork} on one thread: delays, timers, transaction checks and pop redelivery. A work's
 * next step waits until the records of its last step are applied, so its progress is state that the log determines.
 * Thread-safe.
 */
public final class WorkLoop implements MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(WorkLoop.class);
    private static final long RETRY_MILLIS = 100;

    /** Bounds the lateness after the wall clock jumps forward. */
    private static final long MAX_SLEEP_MILLIS = 1_000;

    /** No step waits for tiered storage, because all work shares the thread. */
    private static final int MAX_REMOTE_REQUESTS = 32;

    private final Scheduler thread;
    private final Clock clock;
    private final Supplier<CompletableFuture<Void>> applied;
    private final LogLimiter logLimiter;
    private final List<Handle> handles = new CopyOnWriteArrayList<>();
    private final Object stepping = new Object();
    private volatile boolean running;

    /**
     * Creates a stopped loop.
     *
     * @param applied completes once all records that are in the log have been applied
     */
    public WorkLoop(Scheduler thread, Clock clock, Supplier<CompletableFuture<Void>> applied) {
        this.thread = thread;
        this.clock = clock;
        this.applied = applied;
        logLimiter = new LogLimiter(clock, "scheduled work that failed", Duration.ofSeconds(10), 20);
    }

    /** Adds work. Its first step runs when the loop starts. */
    public Handle add(String name, ScheduledWork work) {
        Handle handle = new Handle(name, work);
        handles.add(handle);
        handle.wakeAt(0);
        return handle;
    }

    @Override
    public void start() {
        running = true;
        handles.forEach(handle -> handle.wakeAt(0));
    }

    @Override
    public void stop() {
        synchronized (stepping) {
            running = false;
        }
    }

    /**
     * Runs all work that is due by the clock, without the wait in which the loop would notice a jump of that clock. Completes
     * when none is left and its records are applied, and at once if the loop is stopped.
     */
    public CompletableFuture<Void> runDue() {
        return CompletableFuture.allOf(handles.stream().map(Handle::runDue).toArray(CompletableFuture<?>[]::new));
    }

    /** One line for each work whose last step has failed, with the cause. */
    public List<String> failingJobs() {
        return running ? BackgroundJob.failing(handles.stream().map(handle -> handle.job)) : List.of();
    }

    /** One work's place in the loop. */
    public final class Handle {
        private final String name;
        private final ScheduledWork work;
        private final BackgroundJob job;

        // Guarded by this.
        private long dueMillis = ScheduledWork.IDLE;
        private boolean busy;
        private Scheduler.@Nullable Cancellation timer;

        /** Completes with the result of the next step that begins. Null if nobody waits for one. */
        private @Nullable CompletableFuture<Long> nextStep;

        private Handle(String name, ScheduledWork work) {
            this.name = name;
            this.work = work;
            job = new BackgroundJob(name);
        }

        /** Runs a step at a wall clock time or earlier. Does not block. */
        public synchronized void wakeAt(long millis) {
            if (running && millis < dueMillis) {
                dueMillis = millis;
                schedule();
            }
        }

        private synchronized CompletableFuture<Void> runDue() {
            if (!running) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Long> step = nextStep == null ? new CompletableFuture<>() : nextStep;
            nextStep = step;
            dueMillis = 0;
            schedule();
            return step.thenCompose(
                    next -> next > clock.wallMillis() ? CompletableFuture.completedFuture(null) : runDue());
        }

        private void schedule() {
            if (busy || dueMillis == ScheduledWork.IDLE) {
                return;
            }
            if (timer != null) {
                timer.cancel();
            }
            long now = clock.wallMillis();
            long delay = Math.min(MAX_SLEEP_MILLIS, Math.max(now, dueMillis) - now);
            try {
                timer = thread.schedule(
                        Duration.ofMillis(delay),
                        () -> RemoteWaits.run(RemoteWaits.never(MAX_REMOTE_REQUESTS), this::run));
            } catch (RejectedExecutionException stopped) {
                timer = null;
            }
        }

        private void run() {
            CompletableFuture<Long> awaited;
            synchronized (this) {
                if (busy) {
                    return;
                }
                busy = true;
                dueMillis = ScheduledWork.IDLE;
                awaited = nextStep;
                nextStep = null;
            }
            long next = step();
            var unused = applied.get().whenComplete((done, failure) -> {
                finish(next);
                if (awaited != null) {
                    awaited.complete(next);
                }
            });
        }

        private long step() {
            synchronized (stepping) {
                long now = clock.wallMillis();
                try {
                    long next = running ? work.step(now) : ScheduledWork.IDLE;
                    job.succeeded();
                    return next;
                } catch (IOException | RuntimeException | Error failure) {
                    if (!RemoteWaits.isPending(failure)) {
                        job.failed(failure);
                        if (logLimiter.allows()) {
                            LOG.warn("scheduled work is delayed work=[{}] reason=[{}]", name, failure.toString());
                        }
                    }
                    return now + RETRY_MILLIS;
                }
            }
        }

        private synchronized void finish(long next) {
            busy = false;
            dueMillis = Math.min(dueMillis, next);
            schedule();
        }
    }
}
