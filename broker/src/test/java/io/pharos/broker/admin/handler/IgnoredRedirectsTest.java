package io.pharos.broker.admin.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class IgnoredRedirectsTest {
    private static final GroupQueue QUEUE = new GroupQueue("g", "t", 2);

    private final ManualClock clock = new ManualClock();
    private final IgnoredRedirects redirects = new IgnoredRedirects(clock, Duration.ofMinutes(1));

    private void redirectFrom(long offset) {
        clock.advance(Duration.ofSeconds(20));
        redirects.record(QUEUE, offset, 50, "10.0.0.7");
    }

    @Test
    void consumerThatInsistsIsReportedUntilItStops() {
        for (int i = 0; i < 4; i++) {
            assertThat(redirects.scan()).isEmpty();
            redirectFrom(400);
        }

        assertThat(redirects.scan())
                .singleElement()
                .extracting(
                        ignored -> new StallTexts("b").ignoredRedirect(ignored).problem())
                .asString()
                .contains("for 60 s", "10.0.0.7", "offset[400]", "redirect to offset[50]");

        clock.advance(Duration.ofMinutes(1));
        assertThat(redirects.scan()).isEmpty();
    }

    @Test
    void consumerThatFollowsEachRedirectIsNot() {
        for (int offset = 400; offset < 410; offset++) {
            redirectFrom(offset);
            assertThat(redirects.scan()).isEmpty();
        }
    }
}
