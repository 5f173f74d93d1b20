package io.pharos.broker.client.stats;

import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.state.topic.Topics;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** The messages that come in and go out. */
record MessageMetrics(BrokerMetrics metrics, Statistics statistics, Topics topics) {
    /** Bounds the size of a scrape: each histogram takes nine lines. */
    private static final int MAX_SIZE_HISTOGRAMS = 1_000;

    void register() {
        List<String> in = BrokerMetrics.labels("topic", "message_type", "is_system");
        metrics.server()
                .counters(
                        "rocketmq_messages_in_total",
                        "Messages that were stored.",
                        in,
                        all -> statistics
                                .incoming()
                                .series()
                                .forEach(series ->
                                        all.call((double) series.sizes().messages(), valuesOf(series))));
        metrics.server()
                .counters(
                        "rocketmq_throughput_in_total",
                        "Bytes of the records that were stored.",
                        in,
                        all -> statistics
                                .incoming()
                                .series()
                                .forEach(series ->
                                        all.call((double) series.sizes().bytes(), valuesOf(series))));
        metrics.server().registry().register((Collector) () -> messageSizes(in));
        List<String> out = BrokerMetrics.labels("topic", "consumer_group", "is_system", "is_retry");
        metrics.server()
                .counters(
                        "rocketmq_messages_out_total",
                        "Messages that were delivered.",
                        out,
                        all -> statistics.eachGroup((topic, group, messages, bytes) -> all.call(
                                (double) messages,
                                metrics.values(
                                        topic,
                                        String.valueOf(group),
                                        BrokerMetrics.isSystem(topics.isSystem(topic), String.valueOf(group)),
                                        BrokerMetrics.isRetry(topic)))));
        metrics.server()
                .counters(
                        "rocketmq_throughput_out_total",
                        "Bytes of messages that were delivered.",
                        out,
                        all -> statistics.eachGroup((topic, group, messages, bytes) -> all.call(
                                (double) bytes,
                                metrics.values(
                                        topic,
                                        String.valueOf(group),
                                        BrokerMetrics.isSystem(topics.isSystem(topic), String.valueOf(group)),
                                        BrokerMetrics.isRetry(topic)))));
        metrics.server()
                .counters(
                        "rocketmq_send_to_dlq_messages_total",
                        "Messages that became dead letters.",
                        BrokerMetrics.labels("topic", "consumer_group", "is_system"),
                        all -> statistics.eachDeadByTopic((topic, group, messages, bytes) -> all.call(
                                (double) messages,
                                metrics.values(
                                        topic,
                                        String.valueOf(group),
                                        BrokerMetrics.isSystem(topics.isSystem(topic), String.valueOf(group))))));
    }

    private HistogramSnapshot messageSizes(List<String> labels) {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name("rocketmq_message_size").help("Bytes per stored record.");
        statistics
                .incoming()
                .series()
                .limit(MAX_SIZE_HISTOGRAMS)
                .forEach(series -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                        .labels(Labels.of(labels, List.of(valuesOf(series))))
                        .classicHistogramBuckets(series.sizes().buckets())
                        .sum((double) series.sizes().bytes())
                        .build()));
        return histogram.build();
    }

    private String[] valuesOf(StoredMessageCounts.Series series) {
        return metrics.values(
                series.topic(), series.type(), BrokerMetrics.isSystem(topics.isSystem(series.topic()), ""));
    }
}
