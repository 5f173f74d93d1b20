package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PrefetchWindowTest {
    private static final long MILLIS = 1_000_000;

    private final PrefetchWindow window = new PrefetchWindow(Duration.ofMinutes(1), 1 << 20, 0);

    @Test
    void followsTheFastCallsOfTheLastPeriod() {
        assertThat(window.size(0, 0)).isZero();
        window.processed(30, 0, MILLIS);
        window.processed(16, 0, 50 * MILLIS);

        assertThat(window.size(0, 50 * MILLIS)).isEqualTo(30);
        assertThat(window.size(0, 150 * MILLIS)).isEqualTo(30);
        assertThat(window.size(0, 250 * MILLIS)).isZero();
    }

    @Test
    void isBoundedInMessagesAndBytes() {
        window.processed(5_000, 0, 0);
        assertThat(window.size(0, 0)).isEqualTo(PrefetchWindow.MAX_MESSAGES);

        window.popped(2, 1 << 19);
        assertThat(window.size(0, 0)).isEqualTo(4);
        assertThat(window.size(1 << 20, 0)).isZero();
    }

    @Test
    void shortInvisibleTimeShortensThePeriod() {
        PrefetchWindow brief = new PrefetchWindow(Duration.ofMillis(400), 1 << 20, 0);
        brief.processed(30, 0, MILLIS);

        assertThat(brief.size(0, MILLIS)).isEqualTo(30);
        assertThat(brief.size(0, 20 * MILLIS)).isZero();
    }

    @Test
    void suspensionLastsASecond() {
        window.processed(30, 0, 0);
        window.suspend(0);
        window.processed(30, 999 * MILLIS, 999 * MILLIS);
        assertThat(window.size(0, 999 * MILLIS)).isZero();

        window.processed(5, 1_000 * MILLIS, 1_000 * MILLIS);
        assertThat(window.size(0, 1_000 * MILLIS)).isEqualTo(5);
    }
}
