package io.pharos.protocol.internal.storage;

import java.time.Instant;

/** Marks the response to a query by key that has not covered the whole second tier. */
public final class UnsearchedTier {
    /** The latest store time of the messages that were not searched, in epoch milliseconds. */
    public static final String FIELD = "pharosUnsearchedTo";

    private UnsearchedTier() {}

    /** The cause and the remedy. */
    public static String describe(long toMillis) {
        return "the search is incomplete: the second tier was not searched up to " + Instant.ofEpochMilli(toMillis)
                + "; search by key with a time range that ends there, or check the tier with pharos storage status";
    }
}
