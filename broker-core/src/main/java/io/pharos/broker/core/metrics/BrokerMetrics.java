package io.pharos.broker.core.metrics;

import io.pharos.protocol.route.Names;
import io.pharos.server.ServerMetrics;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Registers metrics under the labels of Apache RocketMQ's 5.x brokers, so that existing dashboards keep working. Values are
 * computed for each scrape. Source: {@code BrokerMetricsConstant}.
 */
public final class BrokerMetrics {
    private static final String[] SELF = {"cluster", "node_type", "node_id"};

    private final ServerMetrics metrics;
    private final String cluster;
    private final String broker;

    public BrokerMetrics(ServerMetrics metrics, String cluster, String broker) {
        this.metrics = metrics;
        this.cluster = cluster;
        this.broker = broker;
    }

    /** For metrics without the broker's labels. */
    public ServerMetrics server() {
        return metrics;
    }

    /** The broker's label names, followed by others. */
    public static List<String> labels(String... more) {
        return Stream.concat(Stream.of(SELF), Stream.of(more)).toList();
    }

    /** The broker's label values, followed by others. */
    public String[] values(String... more) {
        return Stream.concat(Stream.of(cluster, "broker", broker), Stream.of(more))
                .toArray(String[]::new);
    }

    /** Registers a gauge with the broker's labels. */
    public void gauge(String name, String help, DoubleSupplier value) {
        metrics.gauges(name, help, labels(), all -> all.call(value.getAsDouble(), values()));
    }

    /** Registers gauges with the broker's labels in addition to the given ones. */
    public void gauges(String name, String help, List<String> labels, Consumer<GaugeWithCallback.Callback> source) {
        metrics.gauges(
                name,
                help,
                labels(labels.toArray(String[]::new)),
                all -> source.accept((value, own) -> all.call(value, values(own))));
    }

    public static String isSystem(boolean systemTopic, String group) {
        return Boolean.toString(systemTopic || isSystemGroup(group));
    }

    public static boolean isSystemGroup(String group) {
        return group.toUpperCase(Locale.ROOT).startsWith("CID_RMQ_SYS_");
    }

    public static String isRetry(String topic) {
        return Boolean.toString(topic.startsWith(Names.RETRY));
    }
}
