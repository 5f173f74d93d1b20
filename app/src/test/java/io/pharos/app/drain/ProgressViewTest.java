package io.pharos.app.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.testkit.ManualClock;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressViewTest {
    private final ManualClock clock = new ManualClock();

    @Test
    void barsEstimateFromTheRateAndEraseThemselves() {
        StringWriter screen = new StringWriter();
        ProgressBars bars = new ProgressBars(new PrintWriter(screen), clock);
        bars.update(lag(400));
        clock.advance(Duration.ofSeconds(30));
        bars.update(lag(300));
        assertThat(screen.toString())
                .contains("[###.........] ~1m30s    group g: 300 unconsumed")
                .containsOnlyOnce("\033[A");
    }

    @Test
    void logPrintsOnlyChanges() {
        List<String> lines = new ArrayList<>();
        ProgressLog log = new ProgressLog(lines::add, clock);
        log.update(lag(2));
        log.update(lag(2));
        clock.advance(Duration.ofSeconds(5));
        log.update(lag(1));
        log.update(status(new Blocker(Blocker.Kind.UNCHECKED, "b", 0, null, "timeout")));
        log.update(status());
        assertThat(lines)
                .containsExactly(
                        "[0s] group g: 2 unconsumed",
                        "[5s] group g: 1 unconsumed",
                        "[5s] b: timeout",
                        "[5s] group g: cleared",
                        "[5s] b: cleared");
    }

    private static DrainStatus lag(long count) {
        return status(new Blocker(Blocker.Kind.LAG, "group g", count, null, count + " unconsumed"));
    }

    private static DrainStatus status(Blocker... blockers) {
        return new DrainStatus("b", blockers.length == 0, List.of(blockers), List.of(), 0, 0);
    }
}
