package io.pharos.suite.internal.runner;

/**
 * How many classes may run at a time: just enough to keep the cores busy. More would only make each one slower, while its idle
 * servers go on using CPU time and its timeouts come closer. Not thread-safe.
 */
final class Concurrency {
    private static final double IDLE_BELOW = 0.9;

    private final int cores;
    private final int max;
    private int allowed;

    Concurrency(int cores, int max) {
        this.cores = cores;
        this.max = max;
    }

    /**
     * Each core always gets a class, and a cluster counts for two. Without a cluster, one more class fills the waits that are too
     * short for a sample of the load.
     */
    boolean allowsAnother(int running, int clusters) {
        int min = clusters == 0 ? cores + 1 : cores - clusters;
        return running < Math.min(max, Math.max(min, allowed));
    }

    /** Takes the machine's CPU load since the last call, from 0 to 1. A busy machine does not replace the next class that ends. */
    void adjust(double load, int running) {
        allowed = load < IDLE_BELOW ? running + 1 : running - 1;
    }
}
