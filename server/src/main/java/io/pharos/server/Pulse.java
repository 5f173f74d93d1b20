package io.pharos.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A liveness check that tests whether a thread still runs tasks. Thread-safe. */
public final class Pulse {
    private final String name;
    private final Supplier<? extends Future<?>> task;
    private final Duration timeout;
    private Future<?> pending = CompletableFuture.completedFuture(null);

    /**
     * Creates a check.
     *
     * @param name of the checked thread, as the subject of a sentence
     * @param task submits a task, and returns a future that completes when it has run
     * @param timeout how long {@link #problem} waits
     */
    public Pulse(String name, Supplier<? extends Future<?>> task, Duration timeout) {
        this.name = name;
        this.task = task;
        this.timeout = timeout;
    }

    /** Submits a task and waits for it. Returns a sentence that describes the problem, or null if there is none. */
    public @Nullable String problem() {
        try {
            Object unused = next().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return null;
        } catch (TimeoutException stuck) {
            return name + " did not respond within " + timeout.toMillis() + " ms";
        } catch (ExecutionException ended) {
            return name + " has ended";
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return name + " was not waited for";
        }
    }

    /** Keeps one task in flight. While it is stuck, all callers wait for the same one, so that tasks do not pile up. */
    private synchronized Future<?> next() {
        if (pending.isDone()) {
            pending = task.get();
        }
        return pending;
    }
}
