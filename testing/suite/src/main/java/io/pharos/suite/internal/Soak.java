package io.pharos.suite.internal;

import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/**
 * Counts and seeds for tests with the tag {@link Tags#SCALED}. They are small and fixed in an ordinary run, so that it fails only
 * because of a change. {@code -Dseed=N} repeats a seed of a soak run.
 */
public final class Soak {
    private static final long FRESH_SEED = ThreadLocalRandom.current().nextLong(1L << 48);

    static {
        if (isRunning()) {
            System.out.println("soak seed=[" + seed() + "]");
        }
    }

    private Soak() {}

    public static boolean isRunning() {
        return Boolean.getBoolean("soak");
    }

    public static int count(int ordinary, int soak) {
        return isRunning() ? soak : ordinary;
    }

    /** The seed of a test that needs one. A soak run prints it in the output of the first class that asks. */
    public static long seed() {
        return Long.getLong("seed", isRunning() ? FRESH_SEED : 1);
    }

    /** Consecutive seeds, or only the one that {@code -Dseed} names. */
    public static LongStream seeds(int ordinary, int soak) {
        Long only = Long.getLong("seed");
        if (only != null) {
            return LongStream.of(only);
        }
        return isRunning() ? LongStream.range(FRESH_SEED, FRESH_SEED + soak) : LongStream.range(0, ordinary);
    }
}
