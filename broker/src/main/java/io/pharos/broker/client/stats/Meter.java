package io.pharos.broker.client.stats;

import io.pharos.protocol.broker.BrokerStats;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** A counter that many threads can add to without contention. */
final class Meter {
    /** The sampling periods of the windows. Source: Apache RocketMQ's {@code StatsItemSet}. */
    static final Duration SHORT = Duration.ofSeconds(10);

    static final Duration MIDDLE = Duration.ofMinutes(10);
    static final Duration LONG = Duration.ofHours(1);

    private static final int PERIODS_PER_SHORT_WINDOW = 6;
    private static final int PERIODS_PER_LONG_WINDOW = 24;

    private final LongAdder value = new LongAdder();
    private final LongAdder times = new LongAdder();
    private final SlidingWindow minute = new SlidingWindow(SHORT, PERIODS_PER_SHORT_WINDOW + 1);
    private final SlidingWindow hour = new SlidingWindow(MIDDLE, PERIODS_PER_SHORT_WINDOW + 1);
    private final SlidingWindow day = new SlidingWindow(LONG, PERIODS_PER_LONG_WINDOW + 1);

    /** Counts one event with the given amount. */
    void add(long amount) {
        value.add(amount);
        times.increment();
    }

    /** Adds an amount without counting an event, so the average per event stays 0. */
    void addOnly(long amount) {
        value.add(amount);
    }

    void sampleMinute(long nanos) {
        minute.sample(nanos, value.sum(), times.sum());
    }

    void sampleHour(long nanos) {
        hour.sample(nanos, value.sum(), times.sum());
    }

    void sampleDay(long nanos) {
        day.sample(nanos, value.sum(), times.sum());
    }

    BrokerStats read() {
        return new BrokerStats(minute.read(), hour.read(), day.read());
    }

    /** The total since startup. */
    long sum() {
        return value.sum();
    }

    /** The rate per second over about the last minute. */
    double tps() {
        return minute.read().tps();
    }
}
