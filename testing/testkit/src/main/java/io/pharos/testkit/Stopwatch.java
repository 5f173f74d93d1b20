package io.pharos.testkit;

import io.pharos.base.Clock;
import java.time.Duration;

/**
 * Measures a duration for a test with a time limit. It excludes pauses of the whole machine, so that the limit can be
 * as strict as the documented guarantee. Thread-safe.
 */
public final class Stopwatch {
    private static final Pauses PAUSES = Pauses.watch();

    private final Clock clock;
    private final Pauses pauses;
    private final long startNanos;
    private final long pausedBeforeNanos;

    Stopwatch(Clock clock, Pauses pauses) {
        this.clock = clock;
        this.pauses = pauses;
        this.startNanos = clock.monotonicNanos();
        this.pausedBeforeNanos = pauses.nanos();
    }

    /** Starts a stopwatch. */
    public static Stopwatch start() {
        return new Stopwatch(Clock.system(), PAUSES);
    }

    /** The time since its start without the pauses. */
    public Duration elapsed() {
        return Duration.ofNanos(clock.monotonicNanos() - startNanos).minus(paused());
    }

    /** The total of the pauses since the start. A duration that was measured by other means may include this much. */
    public Duration paused() {
        return Duration.ofNanos(pauses.nanos() - pausedBeforeNanos);
    }
}
