package io.pharos.simulation;

import io.pharos.simulation.internal.runtime.Simulator;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Ends the JVM if one simulated thread holds the carrier for good, which would otherwise hang without a word. */
final class Watchdog {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private Watchdog() {}

    static void start() {
        Thread thread = new Thread(Watchdog::watch, "watchdog");
        thread.setDaemon(true);
        thread.start();
    }

    private static void watch() {
        for (long seen = -1; seen != Simulator.get().steps(); LockSupport.parkNanos(PATIENCE.toNanos())) {
            seen = Simulator.get().steps();
        }
        System.out.println("A simulated thread has not blocked for " + PATIENCE.toSeconds() + " s:");
        Simulator.get().runningStack().forEach(frame -> System.out.println("  at " + frame));
        Runtime.getRuntime().halt(1);
    }
}
