package io.pharos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class WorkQueueFiguresTest {
    @Test
    void duplicateDoesNotReplaceAMissingMessage() {
        Tally tally = new Tally(2);
        tally.acknowledged(0);
        tally.acknowledged(0);
        assertThat(tally.isDone()).isFalse();

        tally.acknowledged(1);
        assertThat(tally.isDone()).isTrue();
        assertThat(tally.figures("drain")).containsEntry("drain: duplicates", 1.0);
    }

    @Test
    void warmUpLastsWhileTheRateRisesOrTheCompilerWorks() {
        WarmUp warmUp = new WarmUp();
        DoubleStream.of(100, 90, 101, 120, 121, 80).forEach(rate -> warmUp.add(rate, 0));
        assertThat(warmUp.isSteady()).isFalse();

        warmUp.add(122, 0.5);
        assertThat(warmUp.isSteady()).isFalse();

        warmUp.add(122, 0);
        assertThat(warmUp.isSteady()).isTrue();
    }
}
