package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceivePaceTest {
    private static final String TOPIC = "jobs";
    private static final long INVISIBLE_MILLIS = 10_000;

    private final ManualClock clock = new ManualClock();
    private final ReceivePace pace = new ReceivePace(clock);
    private int nextHandle;

    private List<String> deliver(int count) {
        List<String> handles =
                Stream.generate(() -> "handle-" + nextHandle++).limit(count).toList();
        pace.delivered(TOPIC, handles);
        return handles;
    }

    private void acknowledgeAfter(long millis, List<String> handles) {
        clock.advance(Duration.ofMillis(millis));
        handles.forEach(pace::acknowledged);
    }

    @Test
    void limitIsWhatFitsIntoATenthOfTheInvisibleTime() {
        acknowledgeAfter(64, deliver(32));

        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(500);
        assertThat(pace.limit("other", INVISIBLE_MILLIS)).isEqualTo(32);
    }

    @Test
    void manySlowThreadsAreNotAFastConsumer() {
        List<String> handles = new ArrayList<>();
        for (int thread = 0; thread < 50; thread++) {
            handles.addAll(deliver(32));
        }
        acknowledgeAfter(5_000, handles);

        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(32);
    }

    @Test
    void smallOrOldMeasurementsDoNotCount() {
        acknowledgeAfter(1, deliver(1));
        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(32);

        acknowledgeAfter(64, deliver(32));
        clock.advance(Duration.ofSeconds(2));
        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(32);
    }

    @Test
    void unfinishedResponseLowersTheLimitUntilTheNextMeasurement() {
        acknowledgeAfter(64, deliver(32));
        acknowledgeAfter(2_000, deliver(500).subList(1, 500));
        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(32);

        acknowledgeAfter(128, deliver(32));
        assertThat(pace.limit(TOPIC, INVISIBLE_MILLIS)).isEqualTo(250);
    }
}
