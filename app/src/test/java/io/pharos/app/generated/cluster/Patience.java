package io.pharos.app.generated.cluster;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Waits for a state that background threads bring about. No check depends on how long that takes. */
public final class Patience {
    /** Outlasts a busy machine. */
    public static final Duration LONG = Duration.ofMinutes(2);

    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private Patience() {}

    /** Repeats an attempt until it does not throw. Throws its last failure once {@code limit} of it has passed. */
    public static <T> T retry(Function<RuntimeException, Duration> limit, Supplier<T> attempt) {
        long start = Clock.system().monotonicNanos();
        for (long pause = 500_000; ; pause = Math.min(2 * pause, MAX_PAUSE_NANOS)) {
            try {
                return attempt.get();
            } catch (RuntimeException failure) {
                if (Clock.system().monotonicNanos() - start
                        >= limit.apply(failure).toNanos()) {
                    throw failure;
                }
                LockSupport.parkNanos(pause);
            }
        }
    }

    /** Waits until a condition holds. A failure to evaluate it counts as not yet. */
    public static void until(String state, BooleanSupplier condition) {
        boolean unused = retry(failure -> LONG, () -> {
            if (!condition.getAsBoolean()) {
                throw new IllegalStateException("timed out waiting until " + state);
            }
            return true;
        });
    }
}
