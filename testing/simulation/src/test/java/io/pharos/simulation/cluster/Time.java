package io.pharos.simulation.cluster;

import io.pharos.simulation.internal.runtime.Simulator;
import java.util.function.BooleanSupplier;

/** Waiting in virtual time, which costs no real time. */
public final class Time {
    private static final double POLL_SECONDS = 0.5;

    private Time() {}

    public static void sleep(double seconds) {
        try {
            Thread.sleep((long) (seconds * 1_000));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sleeps for a random time in a range. */
    public static void sleep(double minSeconds, double maxSeconds) {
        sleep(Simulator.get().currentProcess().random().nextDouble(minSeconds, maxSeconds));
    }

    /** Returns false after the timeout. */
    public static boolean await(double timeoutSeconds, BooleanSupplier condition) {
        for (double waited = 0; !condition.getAsBoolean(); waited += POLL_SECONDS) {
            if (waited >= timeoutSeconds) {
                return false;
            }
            sleep(POLL_SECONDS);
        }
        return true;
    }

    /** Runs a task on a new thread of the caller's process. */
    public static void spawn(Runnable task) {
        Simulator.get().currentProcess().spawn("task", task);
    }
}
