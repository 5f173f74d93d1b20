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

    /** A client, and how it tells the broker what it has finished. */
    public enum Way {
        PULL,
        POLL,
        APACHE_PULL,
        POP,
        HTTP;

        public boolean pops() {
            return this == POP || this == HTTP;
        }
    }
}
