package io.pharos.app.internal.cli;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Durations and points in time on the command line. */
public final class Times {
    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,4})d)?(?:(\\d{1,5})h)?(?:(\\d{1,7})m)?(?:(\\d{1,9})s)?(?:(\\d{1,9})ms)?");
    private static final List<Duration> UNITS = List.of(
            Duration.ofDays(1),
            Duration.ofHours(1),
            Duration.ofMinutes(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(1));

    private Times() {}

    /** Parses {@code 500ms}, {@code 30s}, {@code 1h30m} or {@code 2d}. Used for every Duration option. */
    public static Duration duration(String text) {
        Matcher parts = DURATION.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            throw new TypeConversionException(
                    "'" + Quoted.bounded(text) + "' is not a duration such as 500ms, 30s, 5m or 1h30m");
        }
        Duration total = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            if (parts.group(i + 1) != null) {
                total = total.plus(UNITS.get(i).multipliedBy(Long.parseLong(parts.group(i + 1))));
            }
        }
        return total;
    }

    /**
     * Parses an ISO 8601 date or time (local unless it has an offset), epoch milliseconds, or a duration before now.
     * Used for every Instant option.
     */
    public static Instant instant(String text, Clock clock) {
        if (text.matches("\\d{12,14}")) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        try {
            Instant time = text.matches("\\d{4}-.*")
                    ? iso(text.replace(' ', 'T'))
                    : Instant.ofEpochMilli(clock.wallMillis()).minus(duration(text.replaceFirst("^-", "")));
            // Brokers give negative timestamps a special meaning.
            return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
        } catch (DateTimeParseException | TypeConversionException malformed) {
            throw new TypeConversionException("'" + Quoted.bounded(text)
                    + "' is not a time such as 2026-01-31T08:00:00Z, 15m (ago) or epoch milliseconds");
        }
    }

    private static Instant iso(String text) {
        if (text.matches(".*T.*[Z+-].*")) {
            return OffsetDateTime.parse(text).toInstant();
        }
        return LocalDateTime.parse(text.contains("T") ? text : text + "T00:00")
                .atZone(ZoneId.systemDefault())
                .toInstant();
    }

    /** Formats whole seconds as {@code 1h2m3s}. */
    public static String format(long seconds) {
        return Duration.ofSeconds(seconds).toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
