package io.pharos.broker.consume.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.queue.Cutoff;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpiryClockTest {
    private static final long TTL = 30_000;

    private final ManualClock time = new ManualClock();
    private final ExpiryClock clock =
            new ExpiryClock(time, age -> new Cutoff(time.wallMillis() - age, Long.MAX_VALUE), () -> 86_400_000);

    private boolean hasExpired(long storeMillis) {
        return clock.cutoff(TTL).covers(1, storeMillis);
    }

    @Test
    void aMessageExpiresWhenItsTimeHasPassed() {
        long stored = time.wallMillis();
        time.advance(Duration.ofMillis(TTL));
        assertThat(hasExpired(stored)).isFalse();
        time.advance(Duration.ofMillis(1));
        assertThat(hasExpired(stored)).isTrue();
    }

    @Test
    void noSequenceOfJumpsExpiresAMessageEarlyOrKeepsItAfterThem() {
        Random random = new Random(1);
        Map<Long, Long> storeMillisBySecond = new HashMap<>();
        for (long second = 0; second < 2_000; second++) {
            if (random.nextInt(second < 1_000 ? 2 : 20) == 0) {
                time.jumpWallTo(time.wallMillis() + 1_000L * (random.nextInt(100) - 20));
            }
            storeMillisBySecond.put(second, time.wallMillis());
            for (long age = 0; age <= Math.min(second, TTL / 1_000); age++) {
                assertThat(hasExpired(storeMillisBySecond.get(second - age))).isFalse();
            }
            time.advance(Duration.ofSeconds(1));
        }
        long last = time.wallMillis();
        time.advance(Duration.ofMillis(TTL + 1));
        assertThat(hasExpired(last)).isTrue();
    }
}
