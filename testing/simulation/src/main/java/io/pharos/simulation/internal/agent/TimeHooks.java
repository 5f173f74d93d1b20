package io.pharos.simulation.internal.agent;

import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.internal.runtime.Simulator;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What the product and its libraries call for time. */
public final class TimeHooks {
    private static final Simulator SIMULATOR = Simulator.get();

    private TimeHooks() {}

    /** Replaces {@link System#nanoTime}. */
    public static long nanoTime() {
        SIMULATOR.preemptIfBusy();
        return JdkHooks.nanoTime();
    }

    /** Replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        SIMULATOR.preemptIfBusy();
        return JdkHooks.currentTimeMillis();
    }

    /** Replaces {@link Instant#now()}. */
    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    /** Replaces {@link CompletableFuture#orTimeout}. */
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return unlessDone(future, unit.toNanos(timeout), () -> future.completeExceptionally(new TimeoutException()));
    }

    /** Replaces {@link CompletableFuture#completeOnTimeout}. */
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        return unlessDone(future, unit.toNanos(timeout), () -> future.complete(value));
    }

    /** Replaces {@link CompletableFuture#delayedExecutor(long, TimeUnit)}. */
    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return task -> {
            var unused = later(unit.toNanos(delay), task);
        };
    }

    private static <T> CompletableFuture<T> unlessDone(CompletableFuture<T> future, long delayNanos, Runnable task) {
        if (!future.isDone()) {
            Future<?> timer = later(delayNanos, task);
            var unused = future.whenComplete((result, failure) -> timer.cancel(false));
        }
        return future;
    }

    private static Future<?> later(long delayNanos, Runnable task) {
        SimulatedProcess process = SIMULATOR.currentProcess();
        return SIMULATOR.schedule(delayNanos, () -> process.spawn("delay-scheduler", task));
    }
}
