package io.pharos.simulation.internal.agent;

import io.pharos.simulation.internal.runtime.Simulator;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** What rewritten code calls for random numbers, so that a seed leads to nearly the same run each time. */
public final class RandomHooks {
    private static final Simulator SIMULATOR = Simulator.get();
    private static final Random OUTSIDE = new Random();

    private RandomHooks() {}

    static long nextLong() {
        return SIMULATOR.isSimulated() ? SIMULATOR.currentProcess().random().nextLong() : OUTSIDE.nextLong();
    }

    /** Replaces {@link UUID#randomUUID}. */
    public static UUID randomUUID() {
        return new UUID(nextLong(), nextLong());
    }

    /** Replaces {@link Collections#shuffle(List)}, which keeps one generator in a JVM. */
    public static void shuffle(List<?> list) {
        Collections.shuffle(list, new SeededRandom());
    }

    /** Replaces {@link Math#random}, for the same reason. */
    public static double random() {
        return new SeededRandom().nextDouble();
    }

    /** Replaces {@link Random}. */
    public static final class SeededRandom extends Random {
        private static final long serialVersionUID = 1;

        /** Takes its seed from the run. */
        public SeededRandom() {
            super(RandomHooks.nextLong());
        }

        /** Keeps the program's seed. */
        public SeededRandom(long seed) {
            super(seed);
        }
    }

    /** Replaces {@link SecureRandom}. */
    public static final class SeededSecureRandom extends SecureRandom {
        private static final long serialVersionUID = 1;

        @Override
        public void nextBytes(byte[] bytes) {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) RandomHooks.nextLong();
            }
        }
    }
}
