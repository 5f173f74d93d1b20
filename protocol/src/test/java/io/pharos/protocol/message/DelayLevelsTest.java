package io.pharos.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayLevelsTest {
    @Test
    void defaultLevelsMatchApacheRocketMq() {
        assertThat(DelayLevels.DEFAULT.count()).isEqualTo(18);
        assertThat(DelayLevels.DEFAULT.delay(1)).isEqualTo(Duration.ofSeconds(1));
        assertThat(DelayLevels.DEFAULT.delay(3)).isEqualTo(Duration.ofSeconds(10));
        assertThat(DelayLevels.DEFAULT.delay(5)).isEqualTo(Duration.ofMinutes(1));
        assertThat(DelayLevels.DEFAULT.delay(18)).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void levelAboveTheHighestCountsAsTheHighest() {
        DelayLevels levels = DelayLevels.parse(" 2s  1D ");
        assertThat(levels.of("")).isZero();
        assertThat(levels.of("DELAY\u00010\u0002")).isZero();
        assertThat(levels.of("DELAY\u0001-1\u0002")).isZero();
        assertThat(levels.of("DELAY\u0001x\u0002")).isZero();
        assertThat(levels.of("DELAY\u00011\u0002")).isEqualTo(1);
        assertThat(levels.of("DELAY\u00019\u0002")).isEqualTo(2);
    }

    @Test
    void onlyMessagesInTheDelayTopicWait() {
        assertThat(DelayLevels.DEFAULT.waitingMillis("T", "DELAY\u00012\u0002")).isNegative();
        assertThat(DelayLevels.DEFAULT.waitingMillis(DelayLevels.TOPIC, "DELAY\u00012\u0002"))
                .isEqualTo(5_000);
        assertThat(DelayLevels.DEFAULT.waitingMillis(DelayLevels.TOPIC, "")).isEqualTo(1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1s 5", "s", "-1s", "1.5s", "1w", "1s,5s"})
    void rejectsMalformedLevels(String text) {
        assertThatThrownBy(() -> DelayLevels.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is no delay");
    }
}
