package io.pharos.broker.client.stats;

import java.time.ZoneId;
import java.util.concurrent.atomic.AtomicLong;

/** The throughput of the whole broker, over all topics. Thread-safe; counting never blocks. */
public final class Throughput {
    private final Flow put = new Flow();
    private final Flow putBytes = new Flow();
    private final Flow delivered = new Flow();
    private final Flow found = new Flow();
    private final Flow missed = new Flow();
    private final AtomicLong longestReadNanos = new AtomicLong();
    private final Days putDays;
    private final Days deliveredDays;

    /**
     * Creates the counters.
     *
     * @param zone the time zone in which days start
     */
    Throughput(ZoneId zone) {
        putDays = new Days(zone);
        deliveredDays = new Days(zone);
    }

    void stored(int messages, int bytes, boolean isSystem) {
        put.add(messages);
        if (!isSystem) {
            putDays.add(messages);
        }
        putBytes.add(bytes);
    }

    void given(int messages, boolean isSystem) {
        delivered.add(messages);
        if (!isSystem) {
            deliveredDays.add(messages);
        }
    }

    void looked(boolean hasFound, long nanos) {
        (hasFound ? found : missed).add(1);
        if (nanos > longestReadNanos.get()) {
            longestReadNanos.accumulateAndGet(nanos, Math::max);
        }
    }

    void sample(long nanos, long wallMillis) {
        for (Flow flow : new Flow[] {put, putBytes, delivered, found, missed}) {
            flow.sample(nanos);
        }
        putDays.sample(wallMillis);
        deliveredDays.sample(wallMillis);
    }

    /** Messages that were stored. */
    public Flow put() {
        return put;
    }

    /** Bytes of their bodies. */
    public Flow putBytes() {
        return putBytes;
    }

    /** Messages that were delivered. */
    public Flow given() {
        return delivered;
    }

    /** Queue reads that found a message to deliver. */
    public Flow found() {
        return found;
    }

    /** Queue reads that found no message. */
    public Flow missed() {
        return missed;
    }

    /** The longest queue read since startup, in milliseconds. */
    public long longestLookMillis() {
        return longestReadNanos.get() / 1_000_000;
    }

    /** Messages that were stored, by day. */
    public Days putDays() {
        return putDays;
    }

    /** Messages that were delivered, by day. */
    public Days givenDays() {
        return deliveredDays;
    }
}
