package io.pharos.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StopwatchTest {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final ManualClock clock = new ManualClock();
    private final Pauses pauses = new Pauses(clock);

    @Test
    void countsTimeWhileTheMachineRuns() {
        Stopwatch watch = new Stopwatch(clock, pauses);
        for (int i = 0; i < 20; i++) {
            clock.advance(Pauses.SLEEP);
            pauses.awake();
        }
        assertThat(watch.elapsed()).isEqualTo(Duration.ofSeconds(1));
        assertThat(watch.paused()).isZero();
    }

    @Test
    void excludesMachinePausesWhicheverThreadWakesFirst() {
        clock.advance(PAUSE);
        Stopwatch watch = new Stopwatch(clock, pauses);
        pauses.awake();
        clock.advance(Pauses.SLEEP.plus(PAUSE));
        assertThat(watch.elapsed()).isEqualTo(Pauses.SLEEP);
        pauses.awake();
        assertThat(watch.elapsed()).isEqualTo(Pauses.SLEEP);
        assertThat(watch.paused()).isEqualTo(PAUSE);
    }
}
