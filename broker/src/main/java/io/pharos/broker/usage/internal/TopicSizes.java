package io.pharos.broker.usage.internal;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sizes of the largest topics for metrics. A scrape gets the last measurement and may start the next. Thread-safe. */
public final class TopicSizes {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSizes.class);
    private static final int MAX_TOPICS = 1_000;
    private static final Duration MIN_PAUSE = Duration.ofSeconds(10);

    /** Measuring takes at most one part in this many of the time. */
    private static final int DUTY_CYCLE = 100;

    private final StorageReport report;
    private final Executor blocking;
    private final Clock clock;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile long dueNanos;
    private volatile List<StorageStatus.Topic> last = List.of();

    public TopicSizes(StorageReport report, Executor blocking, Clock clock) {
        this.report = report;
        this.blocking = blocking;
        this.clock = clock;
        dueNanos = clock.monotonicNanos();
    }

    public List<StorageStatus.Topic> get() {
        if (clock.monotonicNanos() - dueNanos >= 0 && !isMeasuring.getAndSet(true)) {
            try {
                blocking.execute(this::measure);
            } catch (RejectedExecutionException busy) {
                isMeasuring.set(false);
            }
        }
        return last;
    }

    private void measure() {
        long began = clock.monotonicNanos();
        try {
            last = report.status(null, MAX_TOPICS).topics();
        } catch (IOException | UncheckedIOException failure) {
            last = List.of();
            LOG.warn("sizes of topics not measured reason=[{}]", failure.toString());
        } finally {
            long now = clock.monotonicNanos();
            dueNanos = now + Math.max(MIN_PAUSE.toNanos(), (now - began) * DUTY_CYCLE);
            isMeasuring.set(false);
        }
    }
}
