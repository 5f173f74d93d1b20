package io.pharos.broker.admin.usage;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sizes of all topics, the largest first. A caller gets the last measurement and may start the next. Thread-safe. */
public final class TopicSizes {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSizes.class);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    /** Measuring takes at most one part in this many of the time. */
    private static final int DUTY_CYCLE = 100;

    private final StorageReport report;
    private final Clock clock;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile long dueNanos;
    private volatile @Nullable List<StorageStatus.Topic> last;

    public TopicSizes(StorageReport report, Clock clock) {
        this.report = report;
        this.clock = clock;
        dueNanos = clock.monotonicNanos();
    }

    /** Empty before the first measurement, and after a failed one. */
    public Optional<List<StorageStatus.Topic>> get(Executor blocking) {
        if (clock.monotonicNanos() - dueNanos >= 0 && !isMeasuring.getAndSet(true)) {
            try {
                blocking.execute(this::measure);
            } catch (RejectedExecutionException busy) {
                isMeasuring.set(false);
            }
        }
        return Optional.ofNullable(last);
    }

    private void measure() {
        long began = clock.monotonicNanos();
        try {
            last = report.status(null, Integer.MAX_VALUE).topics();
        } catch (IOException | UncheckedIOException failure) {
            last = null;
            LOG.warn("sizes of topics not measured reason=[{}]", failure.toString());
        } finally {
            long now = clock.monotonicNanos();
            dueNanos = now + Math.max(MIN_PAUSE.toNanos(), (now - began) * DUTY_CYCLE);
            isMeasuring.set(false);
        }
    }
}
