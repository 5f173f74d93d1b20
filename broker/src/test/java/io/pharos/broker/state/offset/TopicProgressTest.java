package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicProgressTest {
    /** A reset that stayed pending would discard the receipts of a pop group after a crash or a failover. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resetEndsWhenTheMasterNoLongerHasIt(boolean keepHigher) {
        TopicProgress progress = new TopicProgress();
        progress.reset(Map.of(0, 34L, 1, 7L));

        progress.follow(Map.of(0, 35L, 1, 7L), Map.of(1, 7L), keepHigher);

        assertThat(progress.offsets()).isEqualTo(Map.of(0, 35L, 1, 7L));
        assertThat(progress.resets()).isEqualTo(Map.of(1, 7L));
    }
}
