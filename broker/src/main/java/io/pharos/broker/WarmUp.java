package io.pharos.broker;

import io.pharos.base.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile a broker's code once while it is a slave of a busy group, so that it is fast as the next master.
 * Thread-safe.
 */
final class WarmUp implements AutoCloseable {
    static final Duration PERIOD = Duration.ofSeconds(5);

    /** About 3,000 messages of 1 KiB per second. */
    static final long BUSY_BYTES_PER_PERIOD = 16 << 20;

    /** One period could be the catch-up after a start. */
    private static final int BUSY_PERIODS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private final BooleanSupplier isSlave;
    private final LongSupplier logEnd;
    private final Work work;
    private final Scheduler.Cancellation checks;
    private @Nullable Thread thread;
    private long lastEnd;
    private int busyPeriods;
    private volatile boolean closed;

    /** The warm-up itself. It ends soon after {@code continues} turns false. */
    interface Work {
        void run(BooleanSupplier continues) throws IOException;
    }

    WarmUp(Scheduler timer, BooleanSupplier isSlave, LongSupplier logEnd, Work work) {
        this.isSlave = isSlave;
        this.logEnd = logEnd;
        this.work = work;
        lastEnd = logEnd.getAsLong();
        checks = timer.every(PERIOD, this::check);
    }

    private synchronized void check() {
        long end = logEnd.getAsLong();
        busyPeriods = isSlave.getAsBoolean() && end - lastEnd >= BUSY_BYTES_PER_PERIOD ? busyPeriods + 1 : 0;
        lastEnd = end;
        if (busyPeriods >= BUSY_PERIODS && !closed && thread == null) {
            thread = new Thread(this::run, "warm-up");
            thread.start();
        }
    }

    private void run() {
        LOG.info("warm-up started on a scratch broker");
        try {
            work.run(() -> !closed && isSlave.getAsBoolean());
            LOG.info("warm-up ended");
        } catch (IOException | RuntimeException failure) {
            LOG.info("warm-up skipped, this broker reaches its full rate later reason=[{}]", failure.getMessage());
        }
    }

    /** Waits until a running warm-up has removed its files. */
    @Override
    public void close() {
        Thread started;
        synchronized (this) {
            closed = true;
            started = thread;
        }
        checks.cancel();
        try {
            if (started != null) {
                started.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
