package io.pharos.protocol.message;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * How long the messages of each delay level wait. Levels count from 1. Immutable. Source: Apache RocketMQ's
 * {@code ScheduleMessageService}.
 */
public final class DelayLevels {
    /** The topic in which delayed messages wait, one queue for each level, the first for level 1. */
    public static final String TOPIC = "SCHEDULE_TOPIC_XXXX";

    private static final Map<Character, Long> UNITS =
            Map.of('s', 1_000L, 'm', 60_000L, 'h', 3_600_000L, 'd', 86_400_000L);
    private static final int MAX_DIGITS = 9;
    private static final long SECOND = 1_000;

    /** Apache RocketMQ's default levels. */
    public static final DelayLevels DEFAULT = parse("1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h");

    private final long[] millis;

    private DelayLevels(long[] millis) {
        this.millis = millis;
    }

    /**
     * Reads levels separated by spaces, each a number and one of the units s, m, h and d.
     *
     * @throws IllegalArgumentException naming the invalid level
     */
    public static DelayLevels parse(String text) {
        return new DelayLevels(Arrays.stream(text.trim().split("\\s+"))
                .mapToLong(DelayLevels::level)
                .toArray());
    }

    private static long level(String text) {
        String digits = text.isEmpty() ? "" : text.substring(0, text.length() - 1);
        Long unit =
                text.isEmpty() ? null : UNITS.get(text.toLowerCase(Locale.ROOT).charAt(text.length() - 1));
        if (unit == null || !digits.matches("[0-9]{1," + MAX_DIGITS + "}")) {
            throw new IllegalArgumentException(
                    "[" + text + "] is no delay; it must be a number followed by s, m, h or d, such as 10s");
        }
        return Long.parseLong(digits) * unit;
    }

    /** The number of levels. */
    public int count() {
        return millis.length;
    }

    /** The delay level of a message; 0 for none. A level above the highest counts as the highest. */
    public int of(String properties) {
        String text = MessageProperties.get(properties, MessageProperties.DELAY);
        if (text == null || !text.matches("[0-9]{1," + MAX_DIGITS + "}")) {
            return 0;
        }
        return Math.min(Integer.parseInt(text), millis.length);
    }

    /** The delay of a level, which is from 1 to {@link #count}. */
    public Duration delay(int level) {
        return Duration.ofMillis(millis[level - 1]);
    }

    /**
     * The delay of a stored message. As in Apache RocketMQ, a message in the delay topic that has no level waits one
     * second.
     *
     * @return milliseconds; negative for a message that is not in the delay topic
     */
    public long waitingMillis(String topic, String properties) {
        if (!topic.equals(TOPIC)) {
            return -1;
        }
        int level = of(properties);
        return level == 0 ? SECOND : millis[level - 1];
    }
}
