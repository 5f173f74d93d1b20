package io.pharos.broker.quota.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that can go into debt, kept as the time at which it is full again. It holds one second of its rate. A
 * charge always succeeds, so a message that is larger than the bucket passes, and later ones wait. Thread-safe.
 */
final class RateLimit {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DEBT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final long perSecond;
    private final AtomicLong fullAtNanos;

    RateLimit(long perSecond, long nowNanos) {

        this.perSecond = perSecond;
        fullAtNanos = new AtomicLong(nowNanos);
    }

    long perSecond() {
        return perSecond;
    }

    /** The time until the debt is paid; 0 without one. */
    long debtNanos(long nowNanos) {
        return Math.max(0, fullAtNanos.get() - nowNanos - SECOND_NANOS);
    }

    void charge(long amount, long nowNanos) {
        long cost = (long) Math.min((double) MAX_DEBT_NANOS, (double) amount * SECOND_NANOS / perSecond);
        fullAtNanos.updateAndGet(fullAt -> nowNanos + Math.min(MAX_DEBT_NANOS, Math.max(0, fullAt - nowNanos) + cost));
    }
}
