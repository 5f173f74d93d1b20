package io.pharos.admin.internal.rpc;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The only place where an administrative operation waits. A test gives it a manual clock, and a sleeper that advances the clock. */
public record Poller(Clock clock, Sleeper sleeper) {
    public static final Duration INTERVAL = Duration.ofMillis(100);
    private static final long FIRST_PAUSE_MILLIS = 5;

    /** Lets time pass. */
    @FunctionalInterface
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    /** A poller that blocks its thread. */
    public static Poller blocking(Clock clock) {
        return new Poller(clock, time -> TimeUnit.NANOSECONDS.sleep(time.toNanos()));
    }

    /** The first result that meets a condition, or the last one at the timeout. The pauses double up to {@link #INTERVAL}. */
    public <T> T until(Duration timeout, Supplier<T> query, Predicate<T> condition) {
        long start = clock.monotonicNanos();
        long pauseMillis = FIRST_PAUSE_MILLIS;
        T result = query.get();
        while (!condition.test(result) && clock.monotonicNanos() - start < timeout.toNanos()) {
            pause(Duration.ofMillis(pauseMillis));
            pauseMillis = Math.min(2 * pauseMillis, INTERVAL.toMillis());
            result = query.get();
        }
        return result;
    }

    /** Whether a condition has become true before the timeout. */
    public boolean until(Duration timeout, BooleanSupplier condition) {
        return until(timeout, condition::getAsBoolean, holds -> holds);
    }

    public void sleep(Duration time) throws InterruptedException {
        sleeper.sleep(time);
    }

    /** As {@link #sleep}, but an interrupt becomes an {@link AdminException}. */
    public void pause(Duration time) {
        try {
            sleep(time);
        } catch (InterruptedException interrupted) {
            throw AdminException.interrupted();
        }
    }
}
