package io.pharos.remoting;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A rate limit in units per second, with a burst of one second. Its state is a single number: the time at which all
 * taken units are paid for. That time advances with each unit, and is at most one second in the past. So nothing needs
 * a refill, and a caller that overdraws the bucket knows how long to wait.
 *
 * <p>Thread-safe and lock-free, because several event loops share one bucket. It follows the virtual scheduling form of
 * the generic cell rate algorithm (ITU-T I.371).
 */
final class TokenBucket {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final long perSecond;
    private final AtomicLong paidNanos;

    /**
     * Creates a full bucket.
     *
     * @param perSecond units, 1 to 1000000000 where they are taken one by one
     */
    TokenBucket(long perSecond, long nowNanos) {
        this.perSecond = perSecond;
        this.paidNanos = new AtomicLong(nowNanos - SECOND_NANOS);
    }

    /** Takes one unit. Returns false, and takes nothing, if the bucket is empty. */
    boolean take(long nowNanos) {
        long cost = costNanos(1);
        long seen;
        long paid;
        do {
            seen = paidNanos.get();
            paid = notBefore(seen, nowNanos) + cost;
            if (paid - nowNanos > 0) {
                return false;
            }
        } while (!paidNanos.compareAndSet(seen, paid));
        return true;
    }

    /**
     * Takes units that were already used, even if that overdraws the bucket.
     *
     * @param units zero or more
     * @return nanoseconds until these and all earlier units are paid for; zero or less if they already are
     */
    long charge(int units, long nowNanos) {
        long cost = costNanos(units);
        return paidNanos.updateAndGet(seen -> notBefore(seen, nowNanos) + cost) - nowNanos;
    }

    boolean isFull(long nowNanos) {
        return nowNanos - paidNanos.get() >= SECOND_NANOS;
    }

    private long costNanos(int units) {
        return units * SECOND_NANOS / perSecond;
    }

    private static long notBefore(long paidNanos, long nowNanos) {
        return nowNanos - paidNanos > SECOND_NANOS ? nowNanos - SECOND_NANOS : paidNanos;
    }
}
