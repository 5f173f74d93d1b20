package io.pharos.server.http;

import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Interrupts a task that takes too long. The JDK's HTTP server reads a request and writes its response with blocking
 * calls on the executor's thread, and an interrupt closes the channel on which such a call blocks (source:
 * {@link java.nio.channels.InterruptibleChannel}). So a slow peer holds a thread no longer than the timeout.
 * Thread-safe.
 */
final class TimeoutExecutor implements Executor {
    private final Executor executor;
    private final Scheduler scheduler;
    private final Duration timeout;

    TimeoutExecutor(Executor executor, Scheduler scheduler, Duration timeout) {
        this.executor = executor;
        this.scheduler = scheduler;
        this.timeout = timeout;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> {
            Execution execution = new Execution(Thread.currentThread());
            Scheduler.Cancellation alarm = scheduler.schedule(timeout, execution::interrupt);
            try {
                task.run();
            } finally {
                alarm.cancel();
                execution.end();
            }
        });
    }

    /** One execution of a task. An interrupt that arrives after its end must not hit the next task. */
    private static final class Execution {
        private final Thread thread;
        private boolean ended;

        Execution(Thread thread) {
            this.thread = thread;
        }

        synchronized void interrupt() {
            if (!ended) {
                thread.interrupt();
            }
        }

        synchronized void end() {
            ended = true;
            boolean unused = Thread.interrupted();
        }
    }
}
