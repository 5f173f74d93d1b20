package io.pharos.interop.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrintedTest {
    @ParameterizedTest
    @CsvSource({
        "1_600_000_000_000, 2020-09-13 12:26:40",
        "1_800_000_000_000, 2027-01-15 08:00:00",
        "4_102_444_800_000, 2100-01-01 00:00:00"
    })
    void timesOfThisCenturyAreNotCompared(String millis, String time) {
        String line = "stored at " + millis.replace("_", "") + " or " + time;
        assertThat(new Printed(Map.of()).normal(line, false)).isEqualTo("stored at MILLIS or TIME");
    }
}
