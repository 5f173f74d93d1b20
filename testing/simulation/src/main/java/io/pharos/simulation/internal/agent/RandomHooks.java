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
    private static final Random OUTSIDE = new Random(0);

    private RandomHooks() {}

    static long nextLong() {
        return SIMULATOR.isSimulated() && !SIMULATOR.isInitializing()
                ? SIMULATOR.currentProcess().random().nextLong()
                : OUTSIDE.nextLong();
    }

    /** Precedes a class initializer. */
    public static void enterInitializer() {
        SIMULATOR.countInitializers(1);
    }

    /** Follows a class initializer. */
    public static void leaveInitializer() {
        SIMULATOR.countInitializers(-1);
    }

    /** Replaces {@link ProcessHandle#pid}, which is a part of client ids and message ids. */
    public static long pid(ProcessHandle process) {
        return SIMULATOR.isSimulated() ? 1 : process.pid();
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

        private final boolean followsRun;

        /** Draws each number from the run, because a static generator outlives that. */
        public SeededRandom() {
            super(0);
            followsRun = true;
        }

        /** Keeps the program's seed. */
        public SeededRandom(long seed) {
            super(seed);
            followsRun = false;
        }

        @Override
        protected int next(int bits) {
            return followsRun ? (int) (RandomHooks.nextLong() >>> (Long.SIZE - bits)) : super.next(bits);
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
