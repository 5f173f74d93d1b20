package io.pharos.broker.client.stats;

import io.pharos.protocol.broker.BrokerStats;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/** A sliding window of periodic samples of a counter. Results come from the oldest and the newest. Thread-safe. */
final class SlidingWindow {
    private static final double NANOS = 1e9;

    private final long periodNanos;
    private final int kept;
    private final Deque<Sample> samples = new ArrayDeque<>();

    /**
     * Creates an empty window.
     *
     * @param period the interval between samples
     * @param kept the number of samples to keep; at least 2
     */
    SlidingWindow(Duration period, int kept) {
        this.periodNanos = period.toNanos();
        this.kept = kept;
    }

    private record Sample(long nanos, long value, long times) {}

    /** Adds a sample. The first one is compared with zero, one period earlier. */
    synchronized void sample(long nanos, long value, long times) {
        if (samples.isEmpty()) {
            samples.add(new Sample(nanos - periodNanos, 0, 0));
        }
        samples.add(new Sample(nanos, value, times));
        if (samples.size() > kept) {
            samples.removeFirst();
        }
    }

    /** The rate per second over the last periods, or over as many as have samples; 0 without samples. */
    synchronized double rate(int periods) {
        Iterator<Sample> newestFirst = samples.descendingIterator();
        if (!newestFirst.hasNext()) {
            return 0;
        }
        Sample last = newestFirst.next();
        Sample first = last;
        for (int i = 0; i < periods && newestFirst.hasNext(); i++) {
            first = newestFirst.next();
        }
        long nanos = last.nanos - first.nanos;
        return nanos <= 0 ? 0 : (last.value - first.value) * NANOS / nanos;
    }

    /** Returns the counts between the oldest and the newest sample. */
    synchronized BrokerStats.Item read() {
        if (samples.isEmpty()) {
            return BrokerStats.Item.NOTHING;
        }
        Sample first = samples.getFirst();
        Sample last = samples.getLast();
        long sum = last.value - first.value;
        long times = last.times - first.times;
        long nanos = last.nanos - first.nanos;
        return new BrokerStats.Item(sum, nanos <= 0 ? 0 : sum * NANOS / nanos, times <= 0 ? 0 : (double) sum / times);
    }
}
