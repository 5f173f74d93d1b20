package io.pharos.broker.consume.lane;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GraceTest {
    private final ManualClock clock = new ManualClock();
    private final Grace grace = new Grace(clock);

    @Test
    void slowConsumerFinishesItsBufferAndAStalledOneDoesNot() {
        for (long offset = 0; offset < 10; offset++) {
            assertThat(grace.continues(Map.of(0, offset))).isTrue();
            clock.advance(Duration.ofSeconds(29));
        }
        assertThat(grace.continues(Map.of(0, 9L))).isTrue();
        clock.advance(Duration.ofSeconds(1));
        assertThat(grace.continues(Map.of(0, 9L))).isFalse();
    }

    @Test
    void readInProgressGetsItsTimeHoweverOftenTheLaneIsChecked() {
        assertThat(List.of(grace.continues(Map.of()), grace.continues(Map.of())))
                .containsOnly(true);
        clock.advance(Duration.ofSeconds(1));
        assertThat(grace.continues(Map.of())).isFalse();
    }
}
