package io.pharos.interop.replica;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A load that repeats one numbered step on its own thread. */
abstract class SteppedLoad implements Load {
    private static final Logger LOG = LoggerFactory.getLogger(SteppedLoad.class);

    private final Duration interval;
    private final AtomicLong acknowledged = new AtomicLong();
    private long steps;
    private Thread thread = new Thread(() -> {});
    private volatile boolean paused;

    SteppedLoad(Duration interval) {
        this.interval = interval;
    }

    /** An exception means that the outcome is unknown. */
    abstract void step(long number);

    @Override
    public final void resume() {
        paused = false;
        thread = new Thread(this::run, getClass().getSimpleName());
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        while (!paused) {
            try {
                step(++steps);
                acknowledged.incrementAndGet();
            } catch (RuntimeException unknown) {
                LOG.info("step failed number=[{}] reason=[{}]", steps, unknown.toString());
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    @Override
    public final void pause() throws InterruptedException {
        paused = true;
        thread.join();
    }

    @Override
    public final long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public final void close() {
        paused = true;
    }
}
