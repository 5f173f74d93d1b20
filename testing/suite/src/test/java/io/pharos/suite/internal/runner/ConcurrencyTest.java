package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConcurrencyTest {
    @ParameterizedTest
    @CsvSource({
        "0.5, 2, 2, 0, true",
        "0.5, 2, 3, 0, false",
        "0.5, 4, 4, 0, false",
        "1.0, 4, 3, 0, false",
        "1.0, 3, 2, 0, true",
        "1.0, 3, 2, 1, false",
        "1.0, 2, 1, 1, false",
        "0.5, 1, 1, 1, true"
    })
    void followsTheLoadWithinItsLimits(double load, int runningThen, int running, int clusters, boolean allowed) {
        Concurrency concurrency = new Concurrency(2, 4);

        concurrency.adjust(load, runningThen);

        assertThat(concurrency.allowsAnother(running, clusters)).isEqualTo(allowed);
    }

    @Test
    void aUsersLimitHoldsOnAnIdleCore() {
        assertThat(new Concurrency(2, 1).allowsAnother(1, 0)).isFalse();
    }
}
