package io.pharos.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AwaitilityDefaultsTest {
    @Test
    void defaultTimeoutIsOneMinute() {
        assertThatThrownBy(() -> await().pollDelay(Duration.ofMinutes(2)).until(() -> true))
                .hasMessageContaining("1 minute");
    }
}
