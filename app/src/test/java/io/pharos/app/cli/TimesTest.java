package io.pharos.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.testkit.ManualClock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class TimesTest {
    private final ManualClock clock = new ManualClock();

    @ParameterizedTest
    @CsvSource({"500ms,500", "1m5ms,60005", "1h30m,5400000", "2d,172800000"})
    void parsesDurations(String text, long millis) {
        assertThat(Times.duration(text)).hasMillis(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-01-31T08:00:00Z", "2026-01-31T16:00+08:00", "1769846400000", "15m", "-15m"})
    void parsesTimes(String text) {
        clock.jumpWallTo(Instant.parse("2026-01-31T08:15:00Z").toEpochMilli());
        assertThat(Times.instant(text, clock)).isEqualTo("2026-01-31T08:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "30",
                "1769846400",
                "2026-02-30",
                "99999999999999999999d",
                "202601310800",
                "20260131",
                "20261331080000",
                "20260131080000000"
            })
    void rejectsAmbiguousOrImpossibleTimes(String text) {
        assertThatThrownBy(() -> Times.instant(text, clock)).isInstanceOf(TypeConversionException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"20260131160000", "2026-01-31#16:00:00:000", "2026-01-31#16:00:00", "2026-01-31 16:00"})
    void readsTheFormsOfApacheRocketMqAsLocalTimes(String text) {
        assertThat(Times.instant(text, clock, ZoneId.of("Asia/Shanghai"))).isEqualTo("2026-01-31T08:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({"2026-10-25T02:30,occurs twice", "20260329023000,does not exist"})
    void rejectsALocalTimeAtAChangeOfTheClocks(String text, String cause) {
        assertThatThrownBy(() -> Times.instant(text, clock, ZoneId.of("Europe/Berlin")))
                .hasMessageContainingAll(cause, "add an offset");
    }
}
