package io.pharos.suite.internal.runner;

/**
 * How many classes may run at a time: just enough to keep the cores busy. More would only make each one slower, while its idle
 * servers go on using CPU time and its timeouts come closer. Not thread-safe.
 */
final class Concurrency {
    private static final double IDLE_BELOW = 0.9;

    private final int min;
    private final int max;
    private int allowed;

    Concurrency(int min, int max) {
        this.min = Math.min(min, max);
        this.max = max;
        this.allowed = this.min;
    }

    int allowed() {
        return allowed;
    }

    /** Takes the machine's CPU load since the last call, from 0 to 1. A busy machine does not replace the next class that ends. */
    void adjust(double load, int running) {
        allowed = Math.max(min, Math.min(max, load < IDLE_BELOW ? running + 1 : running - 1));
    }
}
