package io.pharos.bench.steady;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LatenciesTest {
    @Test
    void latencyCountsFromTheIntendedTimeAndOnlyInItsOwnTurn() {
        Latencies latencies = new Latencies(false);
        latencies.recordSince(System.nanoTime() - TimeUnit.MINUTES.toNanos(1));

        Histogram first = Latencies.parse(latencies.take());

        assertThat(first.getTotalCount()).isEqualTo(1);
        assertThat(first.getMaxValue()).isGreaterThanOrEqualTo(TimeUnit.MINUTES.toNanos(1));
        assertThat(Latencies.parse(latencies.take()).getTotalCount()).isZero();
    }

    @Test
    void figuresArePercentilesInMilliseconds() {
        Histogram histogram = new Histogram(3);
        histogram.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(1), 9_950);
        histogram.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(20), 49);
        histogram.recordValue(TimeUnit.MILLISECONDS.toNanos(300));

        Map<String, Double> figures = Latencies.figures("send", histogram);

        assertThat(figures.get("send: p99 ms")).isCloseTo(1, withinPercentage(1));
        assertThat(figures.get("send: p99.9 ms")).isCloseTo(20, withinPercentage(1));
        assertThat(figures.get("send: max ms")).isCloseTo(300, withinPercentage(1));
    }
}
