package io.pharos.app.message;

import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * The value of {@code --to} for a range of times.
 *
 * @param time for a date, the start of its day
 * @param day null unless a date without a time was given
 */
record RangeEnd(Instant time, @Nullable LocalDate day) {
    /** For a date, the last millisecond of its day. Only a search may use it, because it selects more. */
    Instant includingDay() {
        return day == null
                ? time
                : day.plusDays(1)
                        .atStartOfDay(ZoneId.systemDefault())
                        .toInstant()
                        .minusMillis(1);
    }

    static final class Converter implements ITypeConverter<RangeEnd> {
        @Override
        public RangeEnd convert(String text) {
            Instant time = Times.instant(text, Clock.system());
            return new RangeEnd(time, text.matches("[0-9]{4}-[0-9]{2}-[0-9]{2}") ? LocalDate.parse(text) : null);
        }
    }
}
