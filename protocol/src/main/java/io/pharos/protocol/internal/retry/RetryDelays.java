package io.pharos.protocol.internal.retry;

import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Expresses the delay of a retry as a delay level or as a timer. */
public final class RetryDelays {
    /** The level of the first retry; each further retry uses the next. Source: Apache RocketMQ's {@code SendMessageProcessor}. */
    public static final int FIRST_LEVEL = 3;

    private RetryDelays() {}

    /** The first level that is as long as the delay, or else the last. */
    public static int levelOf(DelayLevels levels, Duration delay) {
        int level = 1;
        while (level < levels.count() && levels.delay(level).compareTo(delay) < 0) {
            level++;
        }
        return level;
    }

    /** The delay of a level, or of the nearest one that exists. */
    public static Duration ofLevel(DelayLevels levels, int level) {
        return levels.delay(Math.max(1, Math.min(level, levels.count())));
    }

    /** The delay of Apache RocketMQ's clients for a message that has had this many retries: from 10 s to 2 h. */
    public static Duration byDefault(int retries) {
        return ofLevel(DelayLevels.DEFAULT, FIRST_LEVEL + Math.min(retries, DelayLevels.DEFAULT.count()));
    }

    /** A copy of a message's properties, in which a timer replaces any earlier delay. */
    public static Map<String, String> timed(Map<String, String> properties, Duration delay) {
        Map<String, String> timed = new LinkedHashMap<>(properties);
        timed.remove(MessageProperties.DELAY);
        MessageProperties.TIMERS.forEach(timed::remove);
        // It tells brokers that the message has already waited.
        timed.remove(MessageProperties.TIMER_DUE);
        timed.put(MessageProperties.TIMER_DELAY_MILLIS, Long.toString(delay.toMillis()));
        return timed;
    }
}
