package io.pharos.simulation.internal.agent;

import io.pharos.simulation.internal.runtime.Simulator;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** What the JDK's rewritten classes call. These hooks never switch threads, because the JDK calls them while it does. */
public final class JdkHooks {
    private static final Simulator SIMULATOR = Simulator.get();

    private JdkHooks() {}

    /** Replaces {@link System#nanoTime}. Threads outside the simulation keep the real clock. */
    public static long nanoTime() {
        return SIMULATOR.isSimulated() ? SIMULATOR.readClock() : System.nanoTime();
    }

    /** Replaces {@link System#currentTimeMillis} by the wall clock of the caller's machine. */
    public static long currentTimeMillis() {
        return SIMULATOR.isSimulated()
                ? SIMULATOR.currentProcess().machine().wallMillis(SIMULATOR.readClock())
                : System.currentTimeMillis();
    }

    /** Replaces the timer behind every timed wait of a virtual thread. */
    public static Future<?> schedule(Thread waiting, Runnable timeout, long delay, TimeUnit unit) {
        return SIMULATOR.schedule(unit.toNanos(delay), timeout);
    }

    /** Replaces the seed behind every value of {@link ThreadLocalRandom}. */
    public static long nextSeed(ThreadLocalRandom random) {
        return RandomHooks.nextLong();
    }
}
