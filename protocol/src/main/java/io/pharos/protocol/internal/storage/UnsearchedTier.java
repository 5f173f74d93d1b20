package io.pharos.protocol.internal.storage;

import java.time.Instant;

/** Marks the response to a query by key that has stopped at a limit, or has not covered all tiered storage. */
public final class UnsearchedTier {
    /** The latest store time of the messages that were not searched, in epoch milliseconds. */
    public static final String FIELD = "pharosUnsearchedTo";

    private UnsearchedTier() {}

    /** The cause and the remedy. */
    public static String describe(long toMillis) {
        return "the search is incomplete: messages stored up to " + Instant.ofEpochMilli(toMillis)
                + " were not all searched; search with a time range that ends there, and check tiered storage with"
                + " pharos storage status";
    }
}
