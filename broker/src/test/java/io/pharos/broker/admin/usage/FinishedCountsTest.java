package io.pharos.broker.admin.usage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FinishedCountsTest {
    private final FinishedCounts counts = new FinishedCounts();

    private long report(long passed, long unconsumed, long delivered) {
        counts.measured("g", "t", passed, unconsumed);
        long finished = counts.finished("g", "t", delivered);
        counts.endReport();
        return finished;
    }

    @Test
    void prefetchedMessagesCountWhenTheyAreFinished() {
        assertThat(report(5_000, 900, 600)).isZero();
        assertThat(report(5_033, 900, 657)).isEqualTo(33);
        assertThat(report(5_066, 900, 657)).isEqualTo(66);
    }

    @Test
    void resetsAreNoWork() {
        assertThat(report(100, 0, 100)).isEqualTo(100);
        assertThat(report(90_000, 0, 100)).isEqualTo(100);
        assertThat(report(0, 90_000, 100)).isEqualTo(100);
        assertThat(report(10, 89_990, 150)).isEqualTo(110);
    }

    @Test
    void deliveriesStandInWithoutOffsets() {
        assertThat(counts.finished("broadcast", "t", 7)).isEqualTo(7);
    }
}
