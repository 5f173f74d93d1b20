package io.pharos.broker.state.offset;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.route.TopicConfig;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Consumer lag by group and topic. One pass over the groups feeds all gauges. Where a gauge must omit series, it keeps those with the
 * oldest lag. After a start with very many queues, groups appear over several scrapes.
 */
record LagMetrics(BrokerMetrics metrics, Topics topics, Groups groups, GroupLag lag, LagAges lagAges, Clock clock)
        implements MultiCollector {
    private static final List<String> LABELS = BrokerMetrics.labels("topic", "consumer_group", "is_retry", "is_system");

    /** The limit of each gauge other than the lag in messages. */
    private static final int MAX_DETAIL_SERIES = 5_000;

    /** The alert needs the age of each lag, so that gauge has a higher limit for groups that lag. */
    private static final long MAX_AGE_SERIES = Runtime.getRuntime().maxMemory() / 8_192;

    /** Downloads from tiered storage that a scrape starts for later ones. It waits for none. */
    private static final int MAX_DOWNLOADS = 32;

    private record Sample(Labels labels, long unconsumed, long inFlight, long ageMillis, long queueingMillis) {}

    void register() {
        metrics.server().registry().register(this);
    }

    @Override
    public MetricSnapshots collect() {
        List<Sample> all = new ArrayList<>();
        RemoteWaits.run(RemoteWaits.never(MAX_DOWNLOADS), () -> measureAll(all));
        all.sort(Comparator.comparingLong(Sample::ageMillis)
                .thenComparingLong(Sample::unconsumed)
                .reversed());
        long lagging = all.stream().filter(sample -> sample.unconsumed > 0).count();
        List<Sample> details = all.subList(0, Math.min(all.size(), MAX_DETAIL_SERIES));
        List<Sample> ages = all.subList(0, (int) Math.max(details.size(), Math.min(lagging, MAX_AGE_SERIES)));
        return MetricSnapshots.of(
                gauge("lag_messages", "Messages that a group has not consumed yet.", all, Sample::unconsumed),
                gauge(
                        "ready_messages",
                        "Messages that a group has not pulled yet.",
                        details,
                        sample -> sample.unconsumed - sample.inFlight),
                gauge(
                        "inflight_messages",
                        "Messages that a group has pulled but not committed.",
                        details,
                        Sample::inFlight),
                gauge(
                        "lag_latency_milliseconds",
                        "Age of the oldest message that a group has not consumed.",
                        ages,
                        Sample::ageMillis),
                gauge(
                        "queueing_latency_milliseconds",
                        "Age of the oldest message that a group has not pulled.",
                        details,
                        Sample::queueingMillis),
                GaugeSnapshot.builder()
                        .name("pharos_lag_series_omitted")
                        .help("Pairs of group and topic for which some lag gauges have no series.")
                        .dataPoint(new GaugeDataPointSnapshot((double) all.size() - details.size(), Labels.EMPTY, null))
                        .build());
    }

    private static GaugeSnapshot gauge(String name, String help, List<Sample> samples, ToLongFunction<Sample> value) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name("rocketmq_consumer_" + name).help(help);
        samples.forEach(sample ->
                gauge.dataPoint(new GaugeDataPointSnapshot((double) value.applyAsLong(sample), sample.labels, null)));
        return gauge.build();
    }

    private void measureAll(List<Sample> samples) {
        long began = clock.monotonicNanos();
        for (String group : groups.all().keySet()) {
            for (String topic : lag.topicsOf(group)) {
                TopicConfig config = topics.find(topic);
                if (config != null && lagAges.mayMeasure(config, began)) {
                    measure(group, topic).ifPresent(samples::add);
                }
            }
        }
    }

    /** Empty if a queue is unreadable, which must not fail the whole scrape. */
    private Optional<Sample> measure(String group, String topic) {
        long unconsumed = 0;
        long inFlight = 0;
        long age = 0;
        long queueing = 0;
        try {
            for (Queue at : lag.of(group, topic)) {
                if (at.state() == GetGroupLag.State.OWED && at.unconsumed() > 0) {
                    long firstAge = lagAges.ageMillis(at, at.first());
                    long firstReady = at.max() - at.unconsumed() + at.inFlight();
                    unconsumed += at.unconsumed();
                    inFlight += at.inFlight();
                    age = Math.max(age, firstAge);
                    queueing =
                            Math.max(queueing, firstReady == at.first() ? firstAge : lagAges.ageMillis(at, firstReady));
                }
            }
        } catch (UncheckedIOException unreadable) {
            return Optional.empty();
        }
        String[] values = metrics.values(
                topic, group, BrokerMetrics.isRetry(topic), BrokerMetrics.isSystem(topics.isSystem(topic), group));
        return Optional.of(new Sample(Labels.of(LABELS, List.of(values)), unconsumed, inFlight, age, queueing));
    }
}
