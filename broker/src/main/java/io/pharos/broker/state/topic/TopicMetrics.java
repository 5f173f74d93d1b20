package io.pharos.broker.state.topic;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ObjLongConsumer;

/** Counters and histograms by topic, which forget a topic when it is deleted. Thread-safe once they are created. */
public final class TopicMetrics {
    private static final String[] LABELS = {"cluster", "node_type", "node_id", "topic"};

    /** Bounds the size of a scrape. Further topics share one histogram with an empty topic label. */
    private static final int MAX_HISTOGRAMS = 1_000;

    private final List<Counter> counters = new CopyOnWriteArrayList<>();
    private final List<Histogram> histograms = new CopyOnWriteArrayList<>();
    private final Set<String> withHistogram = ConcurrentHashMap.newKeySet();
    private final String cluster;
    private final String broker;

    public TopicMetrics(BrokerConfig config, Topics topics) {
        cluster = config.get(BrokerKeys.BROKER_CLUSTER_NAME);
        broker = config.get(BrokerKeys.BROKER_NAME);
        topics.onChange(topic -> {
            if (topics.find(topic) == null) {
                counters.forEach(metric -> metric.remove(labels(topic)));
                histograms.forEach(metric -> metric.remove(labels(topic)));
                withHistogram.remove(topic);
            }
        });
    }

    /** Returns what adds to a topic's count. */
    public ObjLongConsumer<String> counter(String name, String help) {
        Counter counter = Counter.builder()
                .name(name)
                .help(help)
                .labelNames(LABELS)
                .withoutExemplars()
                .build();
        counters.add(counter);
        return (topic, count) -> counter.labelValues(labels(topic)).inc(count);
    }

    /** Returns what records a topic's value. */
    public ObjDoubleConsumer<String> histogram(String name, String help, double... bounds) {
        Histogram histogram = Histogram.builder()
                .name(name)
                .help(help)
                .labelNames(LABELS)
                .withoutExemplars()
                .classicOnly()
                .classicUpperBounds(bounds)
                .build();
        histograms.add(histogram);
        return (topic, value) -> {
            boolean hasOwn = withHistogram.contains(topic)
                    || (withHistogram.size() < MAX_HISTOGRAMS && withHistogram.add(topic));
            histogram.labelValues(labels(hasOwn ? topic : "")).observe(Math.max(0, value));
        };
    }

    private String[] labels(String topic) {
        return new String[] {cluster, "broker", broker, topic};
    }

    public void register(BrokerMetrics metrics) {
        counters.forEach(metrics.server().registry()::register);
        histograms.forEach(metrics.server().registry()::register);
    }
}
