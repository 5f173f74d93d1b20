package io.pharos.admin.internal.rpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(4);

    private final ManualClock clock = new ManualClock();
    private final CompletableFuture<String> probe = new CompletableFuture<>();
    private final StallDetector detector = new StallDetector(PROBE_TIMEOUT, clock, address -> probe);

    @Test
    void slowRequestToAResponsiveServerSucceeds() throws Exception {
        probe.complete("alive");

        assertThat(detector.<String>call(
                        "a",
                        () -> new CompletableFuture<String>().completeOnTimeout("late", 50, TimeUnit.MILLISECONDS)))
                .isEqualTo("late");
    }

    @Test
    void frozenServerIsSkippedUntilItRespondsToTheProbe() throws Exception {
        assertThatThrownBy(() -> detector.call("a", CompletableFuture::new)).hasMessageContaining("unresponsive");
        clock.advance(PROBE_TIMEOUT);

        assertThatThrownBy(() -> detector.call("a", () -> completedFuture("x"))).hasMessageContaining("unresponsive");
        assertThat(detector.<String>call("b", () -> completedFuture("other"))).isEqualTo("other");
        probe.complete("alive");
        assertThat(detector.<String>call("a", () -> completedFuture("again"))).isEqualTo("again");
    }
}
