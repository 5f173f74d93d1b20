package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.UpdateColdDataLimits;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Counts one group's cold bytes in the periods that Apache RocketMQ's tools show. Thread-safe. */
final class ColdReads {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(UpdateColdDataLimits.PERIOD_SECONDS);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private boolean hasRead;
    private long lastNanos;
    private long periodStartNanos;
    private long bytes;
    private long firstMillis;
    private long lastMillis;

    ColdReads(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(long read) {
        long now = clock.monotonicNanos();
        lastMillis = clock.wallMillis();
        if (isIdle(now)) {
            firstMillis = lastMillis;
        }
        if (!hasRead || now - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = now;
            bytes = 0;
        }
        hasRead = true;
        lastNanos = now;
        bytes += read;
    }

    /** Empty after a minute without cold reads. */
    synchronized Optional<GetColdDataInfo.Reads> recent() {
        long now = clock.monotonicNanos();
        return isIdle(now)
                ? Optional.empty()
                : Optional.of(new GetColdDataInfo.Reads(
                        now - periodStartNanos < PERIOD_NANOS ? bytes : 0, firstMillis, lastMillis));
    }

    private boolean isIdle(long nowNanos) {
        return !hasRead || nowNanos - lastNanos >= IDLE_NANOS;
    }
}
