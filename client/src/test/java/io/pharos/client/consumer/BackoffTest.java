package io.pharos.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void delayDoublesUpToTheMaximumWithoutAnOverflow() {
        Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
        Duration year = Duration.ofDays(365);

        assertThat(Stream.of(0, 1, 2, 3, Integer.MAX_VALUE)
                        .map(retries -> backoff.after(retries).toSeconds()))
                .containsExactly(1L, 2L, 4L, 5L, 5L);
        assertThat(new Backoff(year, year).after(Integer.MAX_VALUE)).isEqualTo(year);
        assertThat(new Backoff(Duration.ofMillis(1), year).after(Integer.MAX_VALUE))
                .isEqualTo(year);
    }
}
