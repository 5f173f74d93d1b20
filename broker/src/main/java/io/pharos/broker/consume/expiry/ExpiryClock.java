package io.pharos.broker.consume.expiry;

import io.pharos.base.Clock;
import io.pharos.store.queue.Cutoff;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * The time by which messages expire. Thread-safe.
 *
 * <p>The time of retention follows a jump of up to a minute at once, which is as long as many a time to live. So this one also takes the
 * slowest setting that the wall clock has had within a time to live. A message was stored under one of these settings, and thus never
 * seems older than it is.
 */
public final class ExpiryClock {
    /** Two readings of the clocks may differ by this much without a jump. */
    private static final long JITTER_MILLIS = 50;

    private static final int MAX_SETTINGS = 64;

    private final Clock clock;
    private final LongFunction<Cutoff> retention;
    private final LongSupplier holdMillis;

    /** The earlier settings that were slower than all later ones, the oldest first. */
    private final Deque<Setting> earlier = new ArrayDeque<>();

    /** The wall clock minus the monotonic one. */
    private long difference = Long.MAX_VALUE;

    /** A {@link #difference}, and the monotonic time by which it had ended. */
    private record Setting(long difference, long endMillis) {}

    /**
     * Starts to follow a clock.
     *
     * @param retention the cutoff of retention for an age
     * @param holdMillis how long a jump must last before it counts
     */
    public ExpiryClock(Clock clock, LongFunction<Cutoff> retention, LongSupplier holdMillis) {
        this.clock = clock;
        this.retention = retention;
        this.holdMillis = holdMillis;
        observe();
    }

    /** Notices a jump, and returns the monotonic time. To be called about every second, because jumps can undo each other. */
    public synchronized long observe() {
        long monotonic = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
        long now = clock.wallMillis() - monotonic;
        if (now - JITTER_MILLIS > difference) {
            earlier.add(new Setting(difference, monotonic));
            difference = now;
        }
        difference = Math.min(difference, now);
        while (!earlier.isEmpty() && earlier.getLast().difference >= difference) {
            earlier.removeLast();
        }
        if (earlier.size() > MAX_SETTINGS) {
            long slowest = earlier.removeFirst().difference;
            earlier.addFirst(new Setting(slowest, earlier.removeFirst().endMillis));
        }
        return monotonic;
    }

    /** Which records have outlived a time to live. */
    Cutoff cutoff(long ttlMillis) {
        Cutoff trusted = retention.apply(ttlMillis);
        long hold = holdMillis.getAsLong();
        return hold == 0
                ? trusted
                : new Cutoff(
                        Math.min(trusted.millis(), slowestWithin(Math.min(ttlMillis, hold)) - ttlMillis),
                        trusted.keepFrom());
    }

    private synchronized long slowestWithin(long millis) {
        long monotonic = observe();
        for (Setting setting : earlier) {
            if (setting.endMillis > monotonic - millis) {
                return monotonic + setting.difference;
            }
        }
        return monotonic + difference;
    }
}
