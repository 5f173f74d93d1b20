package io.pharos.junit;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The system's clock, with a wall time that a test can move forward. Timeouts are not affected. Thread-safe. */
final class AdjustableClock implements Clock {
    private final AtomicLong aheadMillis = new AtomicLong();

    void advance(Duration time) {
        aheadMillis.addAndGet(time.toMillis());
    }

    @Override
    public long wallMillis() {
        return Clock.system().wallMillis() + aheadMillis.get();
    }

    @Override
    public long monotonicNanos() {
        return Clock.system().monotonicNanos();
    }
}
