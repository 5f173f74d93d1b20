package io.pharos.testcluster;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A running clock that a test can move. Thread-safe. */
public final class SkippingClock implements Clock {
    private final Clock source;
    private final AtomicLong wallOffsetMillis = new AtomicLong();
    private final AtomicLong monotonicOffsetNanos = new AtomicLong();

    public SkippingClock() {
        this(Clock.system());
    }

    public SkippingClock(Clock source) {
        this.source = source;
    }

    /** Lets time pass on both clocks. */
    public void skip(long millis) {
        skipWall(Duration.ofMillis(millis));
        skipMonotonic(Duration.ofMillis(millis));
    }

    public void skipWall(Duration time) {
        wallOffsetMillis.addAndGet(time.toMillis());
    }

    public void skipMonotonic(Duration time) {
        monotonicOffsetNanos.addAndGet(time.toNanos());
    }

    /** Sets the wall clock ahead of its source, whatever was skipped before. */
    public void setWallAhead(Duration time) {
        wallOffsetMillis.set(time.toMillis());
    }

    @Override
    public long wallMillis() {
        return source.wallMillis() + wallOffsetMillis.get();
    }

    @Override
    public long monotonicNanos() {
        return source.monotonicNanos() + monotonicOffsetNanos.get();
    }
}
