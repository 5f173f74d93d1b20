package io.pharos.broker;

import io.pharos.base.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile a broker's code before its clients need it: after a start with many messages, and while it is a slave
 * of a busy group. Other brokers need none of that, because cold code keeps up with their load. Thread-safe.
 */
final class WarmUp implements AutoCloseable {
    static final Duration PERIOD = Duration.ofSeconds(5);

    /** About 3,000 messages of 1 KiB per second. */
    static final long BUSY_BYTES_PER_PERIOD = 16 << 20;

    /** A cold broker delivers a smaller backlog before a warm-up would have ended. */
    static final long BACKLOG_BYTES = 64 << 20;

    /** The clients of a broker that has served this many warm it up themselves. */
    static final long BUSY_MESSAGES = 1_000;

    /** One period could be the catch-up after a start. */
    private static final int BUSY_PERIODS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private final BooleanSupplier isSlave;
    private final LongSupplier logEnd;
    private final Work work;
    private final Scheduler.Cancellation checks;
    private final Map<Load, Thread> threads = new EnumMap<>(Load.class);
    private long lastEnd;
    private int busyPeriods;
    private volatile boolean closed;

    /** Each runs at most once in a broker's life. */
    enum Load {
        /** Consumers read what was stored before the start. */
        BACKLOG,
        /** Producers send, and consumers keep up. */
        TRAFFIC
    }

    /** The warm-up itself. It ends soon after {@code continues} turns false. */
    interface Work {
        void run(Load load, BooleanSupplier continues) throws IOException;
    }

    WarmUp(Scheduler timer, BooleanSupplier isSlave, LongSupplier logEnd, Work work) {
        this.isSlave = isSlave;
        this.logEnd = logEnd;
        this.work = work;
        lastEnd = logEnd.getAsLong();
        checks = timer.every(PERIOD, this::check);
    }

    /** The broker serves from now on, with a commit log of this size. */
    synchronized void brokerStarted(long logBytes, LongSupplier messagesServed) {
        if (logBytes >= BACKLOG_BYTES) {
            start(Load.BACKLOG, () -> messagesServed.getAsLong() < BUSY_MESSAGES);
        }
    }

    private synchronized void check() {
        long end = logEnd.getAsLong();
        busyPeriods = isSlave.getAsBoolean() && end - lastEnd >= BUSY_BYTES_PER_PERIOD ? busyPeriods + 1 : 0;
        lastEnd = end;
        if (busyPeriods >= BUSY_PERIODS) {
            start(Load.TRAFFIC, isSlave);
        }
    }

    /** The loads share a directory, so they never overlap. */
    private void start(Load load, BooleanSupplier isWanted) {
        if (!closed && !threads.containsKey(load) && threads.values().stream().noneMatch(Thread::isAlive)) {
            Thread thread = new Thread(() -> run(load, isWanted), "warm-up");
            threads.put(load, thread);
            thread.start();
        }
    }

    private void run(Load load, BooleanSupplier isWanted) {
        LOG.info("warm-up started on a scratch broker load=[{}]", load.name().toLowerCase(Locale.ROOT));
        try {
            work.run(load, () -> !closed && isWanted.getAsBoolean());
            LOG.info("warm-up ended");
        } catch (IOException | RuntimeException failure) {
            LOG.info("warm-up skipped, this broker reaches its full rate later reason=[{}]", failure.getMessage());
        }
    }

    /** Waits until a running warm-up has removed its files. */
    @Override
    public void close() {
        List<Thread> started;
        synchronized (this) {
            closed = true;
            started = List.copyOf(threads.values());
        }
        checks.cancel();
        try {
            for (Thread thread : started) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
