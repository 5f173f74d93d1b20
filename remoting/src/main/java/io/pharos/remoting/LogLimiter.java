package io.pharos.remoting;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows a few log lines per period, so that a hostile peer cannot fill the disk. The number of suppressed lines is
 * logged with the first line of a later period. Thread-safe; two threads at a period boundary may let one extra line
 * through.
 */
public final class LogLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(LogLimiter.class);

    private final Clock clock;
    private final String what;
    private final long periodNanos;
    private final int linesPerPeriod;
    private final AtomicLong periodStart;
    private final AtomicLong lines = new AtomicLong();

    /**
     * Creates a limiter.
     *
     * @param what the subject of the lines, for the line that reports how many were suppressed
     * @param period after which the count restarts
     * @param linesPerPeriod the maximum number of lines in one period
     */
    public LogLimiter(Clock clock, String what, Duration period, int linesPerPeriod) {
        this.clock = clock;
        this.what = what;
        this.periodNanos = period.toNanos();
        this.linesPerPeriod = linesPerPeriod;
        this.periodStart = new AtomicLong(clock.monotonicNanos());
    }

    /** Whether a line may be written now. */
    public boolean allows() {
        long now = clock.monotonicNanos();
        long start = periodStart.get();
        if (now - start >= periodNanos && periodStart.compareAndSet(start, now)) {
            long suppressed = lines.getAndSet(0) - linesPerPeriod;
            if (suppressed > 0) {
                LOG.warn("log lines left out about=[{}] lines=[{}]", what, suppressed);
            }
        }
        return lines.incrementAndGet() <= linesPerPeriod;
    }
}
