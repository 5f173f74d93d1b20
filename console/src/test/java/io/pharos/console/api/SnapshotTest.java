package io.pharos.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    @Test
    void loadsOnlyOnDemandWhenExpiredOrInvalidated() {
        ManualClock clock = new ManualClock();
        AtomicInteger loads = new AtomicInteger();
        Snapshot<Integer> snapshot = new Snapshot<>(clock, Duration.ofSeconds(2), loads::incrementAndGet);
        assertThat(loads).hasValue(0);

        assertThat(snapshot.get()).isEqualTo(1);
        clock.advance(Duration.ofSeconds(1));
        assertThat(snapshot.get()).isEqualTo(1);
        clock.advance(Duration.ofSeconds(1));
        assertThat(snapshot.get()).isEqualTo(2);
        snapshot.invalidate();
        assertThat(snapshot.get()).isEqualTo(3);
    }
}
