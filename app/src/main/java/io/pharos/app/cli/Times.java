package io.pharos.app.cli;

import io.pharos.base.Clock;
import io.pharos.base.internal.DurationText;
import io.pharos.protocol.frame.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/** Durations and points in time on the command line. */
public final class Times {
    /** The form of Apache RocketMQ's {@code consumeTimestamp}. */
    private static final DateTimeFormatter DIGITS =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss", Locale.ROOT).withResolverStyle(ResolverStyle.STRICT);

    private static final DateTimeFormatter MQADMIN = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'#'HH:mm:ss[:SSS]", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private Times() {}

    /** Parses {@code 500ms}, {@code 30s}, {@code 1h30m} or {@code 2d}. Used for every Duration option. */
    public static Duration duration(String text) {
        Duration duration = DurationText.parse(text);
        if (duration == null) {
            throw new TypeConversionException(
                    "'" + Quoted.bounded(text) + "' is not a duration such as " + DurationText.EXAMPLES);
        }
        return duration;
    }

    /**
     * Parses an ISO 8601 date or time, Apache RocketMQ's forms of a time, epoch milliseconds, or a duration before now.
     * A time without an offset is local. Used for every Instant option.
     */
    public static Instant instant(String text, Clock clock) {
        return instant(text, clock, ZoneId.systemDefault());
    }

    static Instant instant(String text, Clock clock, ZoneId zone) {
        Instant time;
        try {
            if (text.matches("\\d{13}")) {
                time = Instant.ofEpochMilli(Long.parseLong(text));
            } else if (text.matches("\\d{14}")) {
                time = local(LocalDateTime.parse(text, DIGITS), zone);
            } else if (text.matches("\\d{4}-.*#.*")) {
                time = local(LocalDateTime.parse(text, MQADMIN), zone);
            } else if (text.matches("\\d{4}-.*")) {
                time = iso(text.replace(' ', 'T'), zone);
            } else {
                time = Instant.ofEpochMilli(clock.wallMillis()).minus(ago(text));
            }
        } catch (DateTimeParseException malformed) {
            throw notATime(text);
        }
        // Brokers give negative timestamps a special meaning.
        return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    }

    private static Duration ago(String text) {
        try {
            return duration(text.replaceFirst("^-", ""));
        } catch (TypeConversionException malformed) {
            throw notATime(text);
        }
    }

    private static TypeConversionException notATime(String text) {
        return new TypeConversionException("'" + Quoted.bounded(text) + "' is not a time such as 2026-01-31T08:00:00Z,"
                + " 20260131080000 (local), 15m (ago) or epoch milliseconds (13 digits)");
    }

    private static Instant iso(String text, ZoneId zone) {
        if (text.matches(".*T.*[Z+-].*")) {
            return OffsetDateTime.parse(text).toInstant();
        }
        return text.contains("T")
                ? local(LocalDateTime.parse(text), zone)
                : LocalDate.parse(text).atStartOfDay(zone).toInstant();
    }

    private static Instant local(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new TypeConversionException(time + (offsets.isEmpty() ? " does not exist" : " occurs twice") + " in "
                    + zone + ", because the clocks change; add an offset, such as " + time
                    + zone.getRules().getOffset(time));
        }
        return time.toInstant(offsets.get(0));
    }

    /** Formats a time in UTC and, if that differs, in the local zone. */
    public static String describe(Instant time) {
        OffsetDateTime local = time.atZone(ZoneId.systemDefault()).toOffsetDateTime();
        return time + (local.getOffset().equals(ZoneOffset.UTC) ? "" : " (" + local + ")");
    }

    /** Formats whole seconds as {@code 1h2m3s}. */
    public static String format(long seconds) {
        return Duration.ofSeconds(seconds).toString().substring(2).toLowerCase(Locale.ROOT);
    }
}
