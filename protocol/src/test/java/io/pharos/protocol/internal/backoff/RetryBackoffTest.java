package io.pharos.protocol.internal.backoff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetryBackoffTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1s..10m   | 0          | 1000   | 1200
            1s..10m   | 3          | 6400   | 9600
            1s..10m   | 2147483647 | 480000 | 600000
            12h..12h  | 40         | 43200000 | 43200000
            5s,30s,5m | 0          | 5000   | 5000
            5s, 1m30s | 1          | 90000  | 90000
            5s,30s,5m | 9          | 300000 | 300000
            250ms     | -1         | 250    | 250
            """)
    void delayStaysWithinItsBounds(String text, int retries, long minMillis, long maxMillis) {
        RetryBackoff backoff = RetryBackoff.parse(text);

        assertThat(backoff.after(retries, 0)).hasMillis(minMillis);
        assertThat(backoff.after(retries, 1)).hasMillis(maxMillis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "1s..",
                "1s...5s",
                "1s..2s..3s",
                "5m..1s",
                "0s",
                "13h",
                "1s,,2s",
                "1s,2s..3s",
                "-1s",
                "1s 5s"
            })
    void badValueIsRefusedWithTheAcceptedForms(String text) {
        assertThatThrownBy(() -> RetryBackoff.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("1s..10m", "5s,30s,5m");
    }
}
