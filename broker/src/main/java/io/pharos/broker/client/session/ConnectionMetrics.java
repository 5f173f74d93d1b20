package io.pharos.broker.client.session;

import io.pharos.broker.core.metrics.BrokerMetrics;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connected producers and consumers, with Apache RocketMQ's labels. */
record ConnectionMetrics(BrokerMetrics metrics, Clients clients) {
    /** Wire versions. In this range every release x.y.z has two numbers: its snapshot's, then its own. */
    private static final int V4_0_0 = 213;

    private static final int V5_9_9 = 611;

    void register() {
        metrics.gauges(
                "rocketmq_producer_connections",
                "Connected producers.",
                List.of("language", "version", "protocol_type"),
                all -> count(
                        all,
                        clients.producersByGroup().values().stream()
                                .flatMap(List::stream)
                                .map(producer -> List.of(
                                        language(producer.language()), version(producer.version()), "remoting"))));
        metrics.gauges(
                "rocketmq_consumer_connections",
                "Connected consumers.",
                List.of("consumer_group", "language", "version", "consume_mode", "protocol_type", "is_system"),
                all -> count(
                        all,
                        clients.groups().values().stream()
                                .flatMap(group ->
                                        group.members().stream().map(member -> labels(group.name(), member)))));
    }

    private static List<String> labels(String group, Member member) {
        return List.of(
                group,
                language(member.language()),
                version(member.version()),
                member.membership().isPushed() ? "push" : "pull",
                "remoting",
                Boolean.toString(BrokerMetrics.isSystemGroup(group)));
    }

    private static void count(GaugeWithCallback.Callback all, Stream<List<String>> connections) {
        connections
                .collect(Collectors.groupingBy(labels -> labels, Collectors.counting()))
                .forEach((labels, count) -> all.call(count.doubleValue(), labels.toArray(String[]::new)));
    }

    private static String language(@Nullable Object language) {
        return language == null ? "other" : language.toString().toLowerCase(Locale.ROOT);
    }

    private static String version(int wire) {
        if (wire < V4_0_0 || wire > V5_9_9) {
            return "other";
        }
        int release = 400 + (wire - V4_0_0 + 1) / 2;
        return "v" + release / 100 + "_" + release / 10 % 10 + "_" + release % 10 + (wire % 2 == 0 ? "_snapshot" : "");
    }
}
