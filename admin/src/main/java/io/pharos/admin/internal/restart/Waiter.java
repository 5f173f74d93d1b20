package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Poller;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits for conditions, and reports what is missing. */
public final class Waiter {
    private final Poller poller;
    private final Duration timeout;
    private final Consumer<String> progress;
    private final Runnable tick;

    /** A condition. An {@link AdminException} counts as an obstacle. */
    @FunctionalInterface
    public interface Condition {
        /** Empty once the condition holds. */
        Optional<Refusal> obstacle();
    }

    /** The timeout applies to each wait. */
    public Waiter(Poller poller, Duration timeout, Consumer<String> progress) {
        this(poller, timeout, progress, () -> {});
    }

    /** {@code tick} runs before each check, and ends the wait if it throws. */
    Waiter(Poller poller, Duration timeout, Consumer<String> progress, Runnable tick) {
        this.poller = poller;
        this.timeout = timeout;
        this.progress = progress;
        this.tick = tick;
    }

    public void report(String text) {
        progress.accept(text);
    }

    /** Throws after the timeout, or at once if the obstacle is permanent. */
    public void until(Condition condition) throws InterruptedException {
        long start = poller.clock().monotonicNanos();
        String reported = "";
        while (true) {
            tick.run();
            Refusal obstacle = check(condition).orElse(null);
            if (obstacle == null) {
                return;
            }
            if (obstacle.permanent()) {
                throw AdminException.rejected(obstacle.reason());
            }
            if (poller.clock().monotonicNanos() - start >= timeout.toNanos()) {
                throw AdminException.rejected("gave up after " + timeout.toSeconds() + " s: " + obstacle.reason());
            }
            // A countdown or an offset in the reason is no news.
            String kind = obstacle.reason().replaceAll(" \\d+( |$)", " ");
            if (!kind.equals(reported)) {
                reported = kind;
                progress.accept("waiting: " + obstacle.reason());
            }
            StopCheck.pause(poller);
        }
    }

    /** Waits until a monotonic time. No timeout applies. */
    void pauseUntil(long nanos, String reason) throws InterruptedException {
        progress.accept("waiting: " + reason);
        while (poller.clock().monotonicNanos() - nanos < 0) {
            tick.run();
            StopCheck.pause(poller);
        }
    }

    private static Optional<Refusal> check(Condition condition) {
        try {
            return condition.obstacle();
        } catch (AdminException failure) {
            return Refusal.forNow(failure.getMessage());
        }
    }
}
