package io.pharos.broker.client.stats;

import java.util.concurrent.atomic.LongAdder;

/** A broker-wide counter with its total since startup and its recent rates per second. */
public final class Flow {
    /**
     * Ten seconds, one minute and ten minutes in periods of {@link Meter#SHORT}: the rates that Apache RocketMQ shows.
     */
    private static final int[] SHOWN = {1, 6, 60};

    private final LongAdder total = new LongAdder();
    private final SlidingWindow window = new SlidingWindow(Meter.SHORT, SHOWN[SHOWN.length - 1] + 1);

    void add(long amount) {
        total.add(amount);
    }

    void sample(long nanos) {
        window.sample(nanos, total.sum(), 0);
    }

    /** The total since startup. */
    public long total() {
        return total.sum();
    }

    /** The rates per second over the last ten seconds, minute and ten minutes, or since startup if that is shorter. */
    public double[] perSecond() {
        double[] rates = new double[SHOWN.length];
        for (int i = 0; i < rates.length; i++) {
            rates[i] = window.rate(SHOWN[i]);
        }
        return rates;
    }
}
