package io.pharos.admin.internal.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandoverTest {
    private static final DelayQueue TWO_HOURS = new DelayQueue(18, Duration.ofHours(2), 0, 0, 1);

    @Test
    void defaultLevelsAreNeverEarlyAndLateByTheDocumentedBounds() {
        for (long age = 0; age < TWO_HOURS.delay().toMillis(); age += 997) {
            Duration remaining = TWO_HOURS.remaining(0, age);
            int level = Handover.shortestLevelCovering(DelayLevels.DEFAULT, remaining)
                    .orElseThrow();
            long minutes = remaining.toMinutes();
            long bound = minutes < 10 ? 1 : minutes < 30 ? 10 : minutes < 60 ? 30 : 60;
            assertThat(DelayLevels.DEFAULT.delay(level).plusMillis(age).minusHours(2))
                    .isBetween(Duration.ZERO, Duration.ofMinutes(bound));
        }
    }

    @Test
    void levelsNeedNotBeSorted() {
        assertThat(Handover.shortestLevelCovering(DelayLevels.parse("2h 1s 1m"), Duration.ofSeconds(2)))
                .contains(3);
    }
}
