package io.pharos.protocol.internal.backoff;

import io.pharos.base.internal.DurationText;
import io.pharos.protocol.frame.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The delays between the attempts of a group's messages: a range such as {@code 1s..10m}, or a list such as {@code 5s,30s,5m}.
 * Immutable.
 *
 * @param text as it was written
 * @param millis the list, or the two ends of the range
 */
public record RetryBackoff(String text, boolean isRange, List<Long> millis) {
    /** The group attribute that stores the text. */
    public static final String ATTRIBUTE = "retry.backoff";

    /** Stands for no backoff in commands, files and forms. */
    public static final String DEFAULT = "default";

    /** The longest invisible time that gRPC clients may ask for. */
    private static final Duration MAX_DELAY = Duration.ofHours(12);

    private static final int MAX_DELAYS = 64;
    private static final int MAX_DOUBLINGS = 32;
    private static final double JITTER = 0.2;

    public RetryBackoff {
        millis = List.copyOf(millis);
    }

    /** Throws {@link IllegalArgumentException} with the cause and the accepted forms. */
    public static RetryBackoff parse(String text) {
        boolean isRange = text.contains("..");
        String[] parts = text.split(isRange ? "\\.\\." : ",", -1);
        if (parts.length > (isRange ? 2 : MAX_DELAYS)) {
            throw invalid(text, isRange ? "a range has two ends" : "a list has at most " + MAX_DELAYS + " delays");
        }
        List<Long> millis = new ArrayList<>(parts.length);
        for (String part : parts) {
            Duration delay = DurationText.parse(part.strip());
            if (delay == null) {
                throw invalid(text, "[" + Quoted.bounded(part) + "] is not a duration with a unit");
            }
            if (delay.isZero() || delay.compareTo(MAX_DELAY) > 0) {
                throw invalid(text, "each delay must be from 1ms to 12h");
            }
            millis.add(delay.toMillis());
        }
        if (isRange && millis.get(0) > millis.get(1)) {
            throw invalid(text, "the range ends before it begins");
        }
        return new RetryBackoff(text, isRange, millis);
    }

    private static IllegalArgumentException invalid(String text, String reason) {
        return new IllegalArgumentException(
                "the backoff cannot be [" + Quoted.bounded(text) + "]: " + reason
                        + "; write a range that doubles, such as 1s..10m, a list, such as 5s,30s,5m, or one delay, such as 30s");
    }

    /** The backoff among a group's attributes; null without one, or if an edit of the broker's file has made it invalid. */
    public static @Nullable RetryBackoff in(Map<String, String> attributes) {
        String text = attributes.get(ATTRIBUTE);
        try {
            return text == null ? null : parse(text);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /**
     * The delay of a message that has had this many retries. A list repeats its last delay. A range doubles, and varies each delay
     * by up to a fifth without leaving the range, so that messages that have failed together do not return together.
     */
    public Duration after(int retries) {
        return after(retries, ThreadLocalRandom.current().nextDouble());
    }

    /** {@code random} is from 0 to 1. */
    Duration after(int retries, double random) {
        int step = Math.max(0, retries);
        if (!isRange) {
            return Duration.ofMillis(millis.get(Math.min(step, millis.size() - 1)));
        }
        long nominal = Math.min(millis.get(0) << Math.min(step, MAX_DOUBLINGS), millis.get(1));
        double low = Math.max((double) millis.get(0), nominal * (1 - JITTER));
        double high = Math.min((double) millis.get(1), nominal * (1 + JITTER));
        return Duration.ofMillis(Math.round(low + (high - low) * random));
    }
}
