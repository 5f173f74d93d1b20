package io.pharos.testkit;

import io.pharos.base.Clock;
import java.time.Duration;

/** Measures pauses of the whole machine, as the time by which a thread oversleeps its short sleeps. Thread-safe. */
final class Pauses {
    static final Duration SLEEP = Duration.ofMillis(50);

    private final Clock clock;
    private long wokenNanos;
    private long nanos;

    /** Creates a detector without a thread. The caller invokes {@link #awake}. */
    Pauses(Clock clock) {
        this.clock = clock;
        this.wokenNanos = clock.monotonicNanos();
    }

    /** Starts a detector that runs for the rest of the process. */
    static Pauses watch() {
        Pauses pauses = new Pauses(Clock.system());
        Thread thread = new Thread(pauses::sleep, "pauses");
        thread.setDaemon(true);
        thread.start();
        return pauses;
    }

    private void sleep() {
        try {
            while (true) {
                Thread.sleep(SLEEP.toMillis());
                awake();
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void awake() {
        nanos += oversleptNanos();
        wokenNanos = clock.monotonicNanos();
    }

    /** The total of all pauses so far, including one that has just ended and has not woken the thread yet. */
    synchronized long nanos() {
        return nanos + oversleptNanos();
    }

    private long oversleptNanos() {
        return Math.max(0, clock.monotonicNanos() - wokenNanos - SLEEP.toNanos());
    }
}
