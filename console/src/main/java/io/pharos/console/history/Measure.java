package io.pharos.console.history;

/** The columns of a {@link Frame}. */
enum Measure {
    PRODUCED,
    DELIVERED,
    CONSUMED,
    RETRIES,
    DEAD_LETTERS,
    LAG,
    AGE_MILLIS;

    static final int COUNT = values().length;

    /** A rate is per second, and its value over a longer time is the mean. For the others, that is the maximum. */
    boolean isRate() {
        return this != LAG && this != AGE_MILLIS;
    }

    @SuppressWarnings("EnumOrdinal") // Frames are never stored or sent.
    int column() {
        return ordinal();
    }

    /** Adds the value of another broker, group or topic to a row. */
    void addTo(float[] row, double value) {
        row[column()] = (float) (this == AGE_MILLIS ? Math.max(row[column()], value) : row[column()] + value);
    }
}
