package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConcurrencyTest {
    @ParameterizedTest
    @CsvSource({"0.5, 2, 3", "0.5, 5, 5", "1.0, 4, 3", "1.0, 2, 2", "0.1, 0, 2"})
    void followsTheLoadWithinItsLimits(double load, int running, int allowed) {
        Concurrency concurrency = new Concurrency(2, 5);

        concurrency.adjust(load, running);

        assertThat(concurrency.allowed()).isEqualTo(allowed);
    }

    @Test
    void aUsersLimitIsBelowTheMinimumToo() {
        assertThat(new Concurrency(2, 1).allowed()).isOne();
    }
}
