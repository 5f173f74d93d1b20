package io.pharos.client.consumer;

import java.time.Duration;

/**
 * How many popped messages may wait for a listener thread: as many as the listener has just processed in one short period.
 * Slow calls do not count, so a slow listener leaves the backlog to the rest of its group. Not thread-safe.
 *
 * <p>An invisible time below 4 s shortens both the period and the time of a call that counts as slow.
 */
final class PrefetchWindow {
    static final int MAX_MESSAGES = 2_000;

    private static final Duration MAX_PERIOD = Duration.ofMillis(100);

    /** Keeps the renewals of waiting messages few, compared with the messages that are processed. */
    private static final int PERIODS_PER_INVISIBLE_TIME = 40;

    private static final int FAST_CALLS_PER_PERIOD = 10;
    private static final Duration SUSPENSION = Duration.ofSeconds(1);

    private final long periodNanos;
    private final long maxBytes;
    private long periodStartNanos;
    private int previous;
    private int current;
    private long messageBytes = 1;

    /** {@code maxBytes} is 0 for a listener that never prefetches. */
    PrefetchWindow(Duration invisibleTime, long maxBytes, long nowNanos) {
        periodNanos = Math.min(MAX_PERIOD.toNanos(), invisibleTime.toNanos() / PERIODS_PER_INVISIBLE_TIME);
        this.maxBytes = maxBytes;
        periodStartNanos = nowNanos;
    }

    /** The size of the last pop's messages predicts that of the next ones. */
    void popped(int messages, long bytes) {
        messageBytes = Math.max(1, bytes / messages);
    }

    void processed(int messages, long startNanos, long endNanos) {
        advance(endNanos);
        if (endNanos - periodStartNanos >= 0 && endNanos - startNanos <= periodNanos / FAST_CALLS_PER_PERIOD) {
            current = Math.min(MAX_MESSAGES, current + messages);
        }
    }

    /** Keeps the window closed for a second. */
    void suspend(long nowNanos) {
        previous = 0;
        current = 0;
        periodStartNanos = nowNanos + SUSPENSION.toNanos();
    }

    /** {@code heldBytes} is the size of all pops of which the consumer holds a message. */
    int size(long heldBytes, long nowNanos) {
        advance(nowNanos);
        return heldBytes >= maxBytes ? 0 : (int) Math.min(Math.max(previous, current), maxBytes / messageBytes);
    }

    private void advance(long nowNanos) {
        long age = nowNanos - periodStartNanos;
        if (age >= periodNanos) {
            previous = age < 2 * periodNanos ? current : 0;
            current = 0;
            periodStartNanos = nowNanos;
        }
    }
}
