package io.pharos.admin.internal.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProducerWatchTest {
    private final ManualClock clock = new ManualClock();
    private final ProducerWatch watch = new ProducerWatch(clock, Duration.ofSeconds(35));

    @Test
    void writableRouteRestartsTheQuietPeriod() {
        assertThat(isQuietAfter(0, true)).isFalse();
        assertThat(isQuietAfter(100, false)).isFalse();
        assertThat(isQuietAfter(100, true)).isFalse();
        assertThat(isQuietAfter(34, true)).isFalse();
        assertThat(isQuietAfter(1, true)).isTrue();
    }

    @Test
    void writeRestartsTheQuietPeriodAndNamesTheProducer() {
        assertThat(isQuietAfter(0, true)).isFalse();
        assertThat(isQuietAfter(100, true, "host")).isFalse();
        assertThat(isQuietAfter(34, true)).isFalse();
        assertThat(watch.lateProducers()).extracting(Blocker::subject).containsExactly("producer host");
        assertThat(isQuietAfter(1, true)).isTrue();
        assertThat(watch.lateProducers()).isEmpty();
    }

    private boolean isQuietAfter(int seconds, boolean routesClosed, String... producers) {
        clock.advance(Duration.ofSeconds(seconds));
        watch.observe(routesClosed, Set.of(producers));
        return watch.remainingQuiet().isEmpty();
    }
}
