package io.pharos.protocol.internal.storage;

import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The topic attribute {@code reserve.time}: a retention in hours. Source: Apache RocketMQ's {@code TopicAttributes}.
 */
public final class ReserveTime {
    public static final String ATTRIBUTE = "reserve.time";

    /** The broker's retention applies. Apache RocketMQ also writes this as -1. */
    public static final long DEFAULT = 0;

    /** A retention of 100 years or more has no end. */
    public static final long FOREVER_HOURS = 876_000;

    private static final long HOUR_MILLIS = 3_600_000;

    /** Describes what {@link #parseText} reads. */
    public static final String EXPECTED_TEXT = "whole hours or days, such as 12h or 30d, or forever, or default";

    private ReserveTime() {}

    /** Reads the attribute's value; empty unless it is a whole number from -1. */
    public static OptionalLong parse(String text) {
        try {
            long hours = Long.parseLong(text);
            return hours < -1
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.min(FOREVER_HOURS, Math.max(DEFAULT, hours)));
        } catch (NumberFormatException invalid) {
            return OptionalLong.empty();
        }
    }

    /** A topic's own retention in hours; {@link #DEFAULT} without the topic or a valid value. */
    public static long hoursOf(@Nullable TopicConfig topic) {
        String text = topic == null ? null : topic.attributes().get(ATTRIBUTE);
        return text == null ? DEFAULT : parse(text).orElse(DEFAULT);
    }

    /** {@link Long#MAX_VALUE} for a retention without end. */
    public static long toMillis(long hours) {
        return hours >= FOREVER_HOURS ? Long.MAX_VALUE : hours * HOUR_MILLIS;
    }

    /** The reverse of {@link #toMillis}. */
    public static long toHours(long millis) {
        return Math.min(FOREVER_HOURS, millis / HOUR_MILLIS);
    }

    /** A retention as people write it: {@code 36h}, {@code 30d} or {@code forever}. */
    public static String format(long hours) {
        if (hours >= FOREVER_HOURS) {
            return "forever";
        }
        return hours % 24 == 0 ? hours / 24 + "d" : hours + "h";
    }

    /** Reads {@code 12h}, {@code 30d}, {@code forever} or {@code default}, which is -1. */
    public static OptionalLong parseText(String text) {
        if (text.matches("[1-9][0-9]{0,5}[hd]")) {
            long count = Long.parseLong(text.substring(0, text.length() - 1));
            return OptionalLong.of(text.endsWith("d") ? Duration.ofDays(count).toHours() : count);
        }
        return switch (text) {
            case "forever" -> OptionalLong.of(FOREVER_HOURS);
            case "default" -> OptionalLong.of(-1);
            default -> OptionalLong.empty();
        };
    }
}
