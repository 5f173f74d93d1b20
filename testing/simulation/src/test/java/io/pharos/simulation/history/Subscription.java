package io.pharos.simulation.history;

/**
 * How a consumer group consumes.
 *
 * @param fails whether its listeners fail and hang on some messages
 */
public record Subscription(String group, String topic, Way way, boolean isOrdered, boolean fails) {
    /** The retries of a group that fails. */
    public static final int MAX_RETRIES = 2;

    /** How long a listener hangs, which is longer than the invisible time. */
    public static final int HANG_SECONDS = 40;

    public static final int INVISIBLE_SECONDS = 30;

    /** The options of a group that fails. Retries that hold up a whole queue come sooner. The default delay levels are longer than any of these. */
    public static String policyOptions(Way way, boolean isOrdered, boolean usesLevels) {
        if (usesLevels && !isOrdered) {
            return " --max-retries " + MAX_RETRIES;
        }
        return " --max-retries %d --backoff %ds,%ds"
                .formatted(MAX_RETRIES, backoffSeconds(way, isOrdered, 1), backoffSeconds(way, isOrdered, 2));
    }

    public static int backoffSeconds(Way way, boolean isOrdered, int failures) {
        return way == Way.ORDERED_POP || (isOrdered && !way.pops()) ? 1 : 5 * failures;
    }

    /** A client, and how it tells the broker what it has finished. */
    public enum Way {
        PULL,
        POLL,
        APACHE_PULL,
        POP,
        ORDERED_POP,
        HTTP;

        public boolean pops() {
            return this == POP || this == ORDERED_POP || this == HTTP;
        }
    }
}
