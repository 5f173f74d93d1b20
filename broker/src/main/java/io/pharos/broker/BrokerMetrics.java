package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.client.Clients;
import io.pharos.broker.registration.NameServerStatus;
import io.pharos.broker.stats.Statistics;
import io.pharos.broker.stats.internal.IncomingMessages;
import io.pharos.protocol.route.Names;
import io.pharos.server.ServerMetrics;
import io.pharos.store.MessageStore;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a broker shows of its state, under the names and labels of the original's brokers of 5.x, so that the dashboards that
 * there are go on working. Every number is worked out when it is asked for. Source: {@code BrokerMetricsConstant}, {@code
 * DefaultStoreMetricsConstant}.
 */
final class BrokerMetrics {
    private static final String[] SELF = {"cluster", "node_type", "node_id"};

    /** Bounds the size of a scrape: each histogram takes nine lines. */
    private static final int MAX_SIZE_HISTOGRAMS = 1_000;

    private final ServerMetrics metrics;
    private final String cluster;
    private final String broker;

    BrokerMetrics(ServerMetrics metrics, String cluster, String broker) {
        this.metrics = metrics;
        this.cluster = cluster;
        this.broker = broker;
    }

    private static List<String> labels(String... more) {
        return Stream.concat(Stream.of(SELF), Stream.of(more)).toList();
    }

    private String[] values(String... more) {
        return Stream.concat(Stream.of(cluster, "broker", broker), Stream.of(more))
                .toArray(String[]::new);
    }

    private String[] values(BrokerFiles files, IncomingMessages.Series series) {
        return values(series.topic(), series.type(), isSystem(files, series.topic(), ""));
    }

    /** What comes in and what is given out. */
    void messages(Statistics statistics, BrokerFiles files) {
        List<String> in = labels("topic", "message_type", "is_system");
        metrics.counters(
                "rocketmq_messages_in_total",
                "Messages that were stored.",
                in,
                all -> statistics
                        .incoming()
                        .series()
                        .forEach(series -> all.call((double) series.sizes().messages(), values(files, series))));
        metrics.counters(
                "rocketmq_throughput_in_total",
                "Bytes of the records that were stored.",
                in,
                all -> statistics
                        .incoming()
                        .series()
                        .forEach(series -> all.call((double) series.sizes().bytes(), values(files, series))));
        metrics.registry().register((Collector) () -> messageSizes(statistics, files, in));
        List<String> out = labels("topic", "consumer_group", "is_system", "is_retry");
        metrics.counters(
                "rocketmq_messages_out_total",
                "Messages that were given out.",
                out,
                all -> statistics.eachGroup((topic, group, messages, bytes) -> all.call(
                        (double) messages,
                        values(
                                topic,
                                String.valueOf(group),
                                isSystem(files, topic, String.valueOf(group)),
                                isRetry(topic)))));
        metrics.counters(
                "rocketmq_throughput_out_total",
                "Bytes of messages that were given out.",
                out,
                all -> statistics.eachGroup((topic, group, messages, bytes) -> all.call(
                        (double) bytes,
                        values(
                                topic,
                                String.valueOf(group),
                                isSystem(files, topic, String.valueOf(group)),
                                isRetry(topic)))));
        metrics.counters(
                "rocketmq_send_to_dlq_messages_total",
                "Messages that became dead letters.",
                labels("topic", "consumer_group", "is_system"),
                all -> statistics.eachDeadByTopic((topic, group, messages, bytes) -> all.call(
                        (double) messages,
                        values(topic, String.valueOf(group), isSystem(files, topic, String.valueOf(group))))));
    }

    private HistogramSnapshot messageSizes(Statistics statistics, BrokerFiles files, List<String> labels) {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name("rocketmq_message_size").help("Bytes per stored record.");
        statistics
                .incoming()
                .series()
                .limit(MAX_SIZE_HISTOGRAMS)
                .forEach(series -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                        .labels(Labels.of(labels, List.of(values(files, series))))
                        .classicHistogramBuckets(series.sizes().buckets())
                        .sum((double) series.sizes().bytes())
                        .build()));
        return histogram.build();
    }

    /** Consumer lag. */
    void lag(BrokerFiles files, Clock clock) {
        new LagMetrics(this, files, clock).register();
    }

    /** Registers gauges with the broker's labels in addition to the given ones. */
    void gauges(String name, String help, List<String> labels, Consumer<GaugeWithCallback.Callback> source) {
        metrics.gauges(
                name,
                help,
                labels(labels.toArray(String[]::new)),
                all -> source.accept((value, own) -> all.call(value, values(own))));
    }

    /** What the broker as a whole is. */
    void state(ServicePermission permission, BrokerFiles files, Clients clients) {
        own(
                "rocketmq_broker_permission",
                "What the broker may be used for: 4 reading, 2 writing, 6 both.",
                () -> permission.announced());
        own("rocketmq_topic_number", "Topics.", () -> files.topics().all().size());
        own(
                "rocketmq_consumer_group_number",
                "Configured consumer groups.",
                () -> files.groups().all().size());
        own("pharos_clients", "Clients that are connected.", clients::size);
        own(
                "pharos_delayed_messages",
                "Messages that wait for their time.",
                () -> files.delayed().waiting());
    }

    /** What is on the disk. */
    void storage(MessageStore store, Clock clock) {
        for (String name : List.of("rocketmq_storage_size", "rocketmq_storage_size_bytes")) {
            storage(name, "Bytes of the commit log.", () -> store.logEnd() - store.logStart());
        }
        storage(
                "rocketmq_storage_dispatch_behind_bytes",
                "Bytes of the commit log that consumers cannot read yet.",
                () -> Math.max(0, store.logEnd() - store.readableTo()));
        storage(
                "rocketmq_storage_flush_behind_bytes",
                "Bytes of the commit log that are not on the disk yet.",
                () -> Math.max(0, store.logEnd() - store.flushedTo()));
        own(
                "pharos_damaged_messages",
                "Messages that consumers asked for since the start and the disk has damaged.",
                store::damagedMessages);
        metrics.gauge(
                "pharos_disk_used_percent",
                "How full the disk is, the fuller one when there are two; -1 when that is not known.",
                store::diskPercent);
        for (String unit : List.of("", "_milliseconds")) {
            storage(
                    "rocketmq_storage_message_reserve_time" + unit,
                    "Milliseconds since the oldest message was stored.",
                    () -> {
                        long earliest = store.earliestTime();
                        return earliest < 0 ? 0 : Math.max(0, clock.wallMillis() - earliest);
                    });
        }
        own(
                "pharos_store_refusing",
                "1 while the disk is full or fails and no message is stored, 0 otherwise.",
                () -> store.refusal().isPresent() ? 1 : 0);
    }

    /** Where clients find the broker. */
    void nameServers(Supplier<List<NameServerStatus>> status) {
        metrics.gauges(
                "pharos_name_servers",
                "Name servers, by whether they have this broker.",
                List.of("registered"),
                all -> {
                    long have = status.get().stream()
                            .filter(NameServerStatus::registered)
                            .count();
                    all.call((double) have, "true");
                    all.call((double) (status.get().size() - have), "false");
                });
    }

    private interface Value {
        double get();
    }

    private void own(String name, String help, Value value) {
        metrics.gauges(name, help, labels(), all -> all.call(value.get(), values()));
    }

    private void storage(String name, String help, Value value) {
        metrics.gauges(
                name,
                help,
                labels("storage_type", "storage_medium"),
                all -> all.call(value.get(), values("local", "disk")));
    }

    static String isSystem(BrokerFiles files, String topic, String group) {
        return Boolean.toString(files.topics().isSystem(topic) || isSystemGroup(group));
    }

    static boolean isSystemGroup(String group) {
        return group.toUpperCase(Locale.ROOT).startsWith("CID_RMQ_SYS_");
    }

    static String isRetry(String topic) {
        return Boolean.toString(topic.startsWith(Names.RETRY));
    }
}
