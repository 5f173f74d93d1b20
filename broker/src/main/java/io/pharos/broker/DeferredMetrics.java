package io.pharos.broker;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.topic.Topics;
import io.pharos.broker.transaction.internal.Decision;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The metrics of transactions and timed messages. Source of names and buckets: Apache RocketMQ's {@code
 * BrokerMetricsManager} and {@code DefaultStoreMetricsManager}.
 */
final class DeferredMetrics {
    private static final String[] LABELS = {"cluster", "node_type", "node_id", "topic"};
    private static final Duration RATE_PERIOD = Duration.ofSeconds(10);

    /** Bounds the size of a scrape. Further topics share one histogram with an empty topic label. */
    private static final int MAX_HISTOGRAMS = 1_000;

    private final Counter commits = counter("rocketmq_commit_messages_total", "Committed transactions.");
    private final Counter rollbacks = counter("rocketmq_rollback_messages_total", "Rolled back transactions.");
    private final Counter discards =
            counter("pharos_discarded_transactions_total", "Transactions that no producer decided in time.");
    private final Counter scheduled = counter("rocketmq_timer_enqueue_total", "Timed messages that were accepted.");
    private final Counter delivered = counter("rocketmq_timer_dequeue_total", "Timed messages that were delivered.");
    private final Histogram durations = histogram(
            "rocketmq_finish_message_latency",
            "Milliseconds from a half message to its decision.",
            1,
            5,
            10,
            100,
            1_000,
            5_000,
            60_000,
            600_000,
            3_600_000);
    private final Histogram delays = histogram(
            "rocketmq_delay_message_latency",
            "Seconds by which timed messages were delayed.",
            86_400,
            259_200,
            604_800,
            1_296_000,
            2_592_000);
    private final Set<String> withHistogram = ConcurrentHashMap.newKeySet();
    private final Rate scheduledRate = new Rate();
    private final Rate deliveredRate = new Rate();
    private final String cluster;
    private final String broker;

    /** Events per second in the last period. */
    private static final class Rate {
        private final LongAdder events = new LongAdder();
        private volatile double perSecond;

        void sample() {
            perSecond = (double) events.sumThenReset() / RATE_PERIOD.toSeconds();
        }
    }

    DeferredMetrics(BrokerConfig config, Topics topics) {
        cluster = config.get(BrokerKeys.BROKER_CLUSTER_NAME);
        broker = config.get(BrokerKeys.BROKER_NAME);
        topics.onChange(topic -> {
            if (topics.find(topic) == null) {
                Stream.of(commits, rollbacks, discards, scheduled, delivered)
                        .forEach(metric -> metric.remove(labels(topic)));
                Stream.of(durations, delays).forEach(metric -> metric.remove(labels(topic)));
                withHistogram.remove(topic);
            }
        });
    }

    private static Counter counter(String name, String help) {
        return Counter.builder()
                .name(name)
                .help(help)
                .labelNames(LABELS)
                .withoutExemplars()
                .build();
    }

    private static Histogram histogram(String name, String help, double... bounds) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .labelNames(LABELS)
                .withoutExemplars()
                .classicOnly()
                .classicUpperBounds(bounds)
                .build();
    }

    private String[] labels(String topic) {
        return new String[] {cluster, "broker", broker, topic};
    }

    private void observe(Histogram histogram, String topic, double value) {
        boolean hasOwn =
                withHistogram.contains(topic) || (withHistogram.size() < MAX_HISTOGRAMS && withHistogram.add(topic));
        histogram.labelValues(labels(hasOwn ? topic : "")).observe(Math.max(0, value));
    }

    void transactionEnded(String topic, Decision decision, long ageMillis) {
        Counter counter = switch (decision) {
            case COMMIT -> commits;
            case ROLLBACK -> rollbacks;
            case DISCARD -> discards;
        };
        counter.labelValues(labels(topic)).inc();
        observe(durations, topic, (double) ageMillis);
    }

    void timerScheduled(String topic, long delayMillis) {
        scheduled.labelValues(labels(topic)).inc();
        scheduledRate.events.increment();
        observe(delays, topic, delayMillis / 1_000.0);
    }

    void timerDelivered(String topic, long count) {
        delivered.labelValues(labels(topic)).inc(count);
        deliveredRate.events.add(count);
    }

    /** The rates that {@code mqadmin clusterList} shows. */
    Map<String, String> rates() {
        return Map.of(
                "timerEnqueueTps",
                Double.toString(scheduledRate.perSecond),
                "timerDequeueTps",
                Double.toString(deliveredRate.perSecond));
    }

    void register(
            BrokerMetrics shown,
            BrokerThreads threads,
            Supplier<Map<String, Long>> halves,
            Supplier<Map<String, Long>> timers,
            LongSupplier latenessMillis) {
        Stream.of(commits, rollbacks, discards, scheduled, delivered, durations, delays)
                .forEach(threads.metrics().registry()::register);
        shown.gauges(
                "rocketmq_half_messages",
                "Open transactions.",
                List.of("topic"),
                all -> halves.get().forEach((topic, count) -> all.call(count.doubleValue(), topic)));
        shown.gauges(
                "rocketmq_timing_messages",
                "Pending timed messages.",
                List.of("topic"),
                all -> timers.get().forEach((topic, count) -> all.call(count.doubleValue(), topic)));
        for (String unit : List.of("", "_milliseconds")) {
            shown.gauges(
                    "rocketmq_timer_dequeue_latency" + unit,
                    "Milliseconds that the oldest due timed message has waited.",
                    List.of(),
                    all -> all.call((double) latenessMillis.getAsLong()));
        }
        threads.timer().every(RATE_PERIOD, () -> {
            scheduledRate.sample();
            deliveredRate.sample();
        });
    }
}
