package io.pharos.spring.internal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a part of the startup in the background until it succeeds. Thread-safe. */
public final class StartRetry {
    private static final Logger LOG = LoggerFactory.getLogger(StartRetry.class);
    private static final long FIRST_DELAY_MILLIS = 250;
    private static final long MAX_DELAY_MILLIS = 10_000;

    private final String subject;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile String problem;

    public StartRetry(String subject, RuntimeException firstFailure) {
        this.subject = subject;
        problem = String.valueOf(firstFailure.getMessage());
    }

    /** {@code isDaemon} is for work that is no reason to keep the application running. */
    public void start(Runnable attempt, boolean isDaemon) {
        warn();
        Thread thread = new Thread(() -> run(attempt), "pharos-start");
        thread.setDaemon(isDaemon);
        thread.start();
    }

    private void run(Runnable attempt) {
        try {
            long delay = FIRST_DELAY_MILLIS;
            while (!cancelled.await(delay, TimeUnit.MILLISECONDS) && !succeeds(attempt)) {
                delay = Math.min(2 * delay, MAX_DELAY_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            LOG.error("background start interrupted subject=[{}]", subject);
        }
    }

    private boolean succeeds(Runnable attempt) {
        try {
            attempt.run();
            if (!isCancelled()) {
                LOG.info("background start finished subject=[{}]", subject);
            }
            return true;
        } catch (RuntimeException failure) {
            String earlier = problem;
            problem = String.valueOf(failure.getMessage());
            if (!problem.equals(earlier) && !isCancelled()) {
                warn();
            }
            return false;
        }
    }

    private void warn() {
        LOG.warn("start failed, retrying in the background subject=[{}] reason=[{}]", subject, problem);
    }

    /** Why the last attempt has failed. */
    public String problem() {
        return problem;
    }

    /** Starts no further attempt. */
    public void cancel() {
        cancelled.countDown();
    }

    public boolean isCancelled() {
        return cancelled.getCount() == 0;
    }
}
