package io.pharos.bench.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TallyTest {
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
}
