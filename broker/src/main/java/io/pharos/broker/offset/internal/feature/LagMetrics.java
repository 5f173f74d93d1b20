package io.pharos.broker.offset.internal.feature;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.group.Groups;
import io.pharos.broker.metrics.internal.BrokerMetrics;
import io.pharos.broker.offset.Queues;
import io.pharos.broker.offset.internal.GroupLag;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.route.TopicConfig;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Consumer lag by group and topic. A scrape fails after 4 s, so the time for disk reads is limited: after a start with very
 * many queues, groups appear over several scrapes.
 */
record LagMetrics(
        BrokerMetrics metrics,
        Topics topics,
        Groups groups,
        GroupLag lag,
        Queues storeQueues,
        LongSupplier oldestLocalMillis,
        Clock clock) {
    private static final List<String> LABELS = List.of("topic", "consumer_group", "is_retry", "is_system");
    private static final long OPEN_QUEUES_NANOS = Duration.ofSeconds(2).toNanos();

    /** Limits of each gauge other than the lag in messages. */
    private static final long DETAIL_NANOS = Duration.ofMillis(400).toNanos();

    private static final int MAX_DETAIL_SERIES = 5_000;

    /** Downloads from tiered storage that a gauge starts for later scrapes. It waits for none. */
    private static final int MAX_DOWNLOADS = 16;

    void register() {
        gauge(
                "lag_messages",
                "Messages that a group has not consumed yet.",
                false,
                queues -> queues.mapToLong(Queue::unconsumed).sum());
        gauge(
                "ready_messages",
                "Messages that a group has not pulled yet.",
                true,
                queues ->
                        queues.mapToLong(at -> at.unconsumed() - at.inFlight()).sum());
        gauge(
                "inflight_messages",
                "Messages that a group has pulled but not committed.",
                true,
                queues -> queues.mapToLong(Queue::inFlight).sum());
        gauge(
                "lag_latency_milliseconds",
                "Age of the oldest message that a group has not consumed.",
                true,
                queues ->
                        queues.mapToLong(at -> ageMillis(at, at.first())).max().orElse(0));
        gauge(
                "queueing_latency_milliseconds",
                "Age of the oldest message that a group has not pulled.",
                true,
                queues -> queues.mapToLong(at -> ageMillis(at, at.max() - at.unconsumed() + at.inFlight()))
                        .max()
                        .orElse(0));
    }

    private void gauge(String name, String help, boolean isDetail, ToLongFunction<Stream<Queue>> measure) {
        metrics.gauges(
                "rocketmq_consumer_" + name,
                help,
                LABELS,
                all -> RemoteWaits.run(RemoteWaits.never(MAX_DOWNLOADS), () -> {
                    long began = clock.monotonicNanos();
                    int series = 0;
                    for (String group : groups.all().keySet()) {
                        for (String topic : lag.topicsOf(group)) {
                            if (isDetail
                                    && (clock.monotonicNanos() - began > DETAIL_NANOS
                                            || ++series > MAX_DETAIL_SERIES)) {
                                return;
                            }
                            TopicConfig config = topics.find(topic);
                            if (config != null
                                    && (isOpened(config) || clock.monotonicNanos() - began < OPEN_QUEUES_NANOS)) {
                                measure(group, config, measure)
                                        .ifPresent(value -> all.call(
                                                (double) value,
                                                topic,
                                                group,
                                                BrokerMetrics.isRetry(topic),
                                                BrokerMetrics.isSystem(topics.isSystem(topic), group)));
                            }
                        }
                    }
                }));
    }

    /** Empty if a queue is unreadable, which must not fail the whole scrape. */
    private OptionalLong measure(String group, TopicConfig topic, ToLongFunction<Stream<Queue>> measure) {
        try {
            return OptionalLong.of(measure.applyAsLong(
                    lag.of(group, topic.name()).stream().filter(at -> at.state() == GetGroupLag.State.OWED)));
        } catch (UncheckedIOException unreadable) {
            return OptionalLong.empty();
        }
    }

    private boolean isOpened(TopicConfig topic) {
        return IntStream.range(0, topic.readQueues())
                .noneMatch(queueId -> storeQueues.isUnopened(topic.name(), queueId));
    }

    private long ageMillis(Queue at, long offset) {
        long stored =
                offset < at.max() && at.unconsumed() > 0 ? storeQueues.storeTime(at.topic(), at.queueId(), offset) : 0;
        // A message in tiered storage is at least as old as the local log.
        stored = stored < 0 ? oldestLocalMillis.getAsLong() : stored;
        return stored > 0 ? Math.max(0, clock.wallMillis() - stored) : 0;
    }
}
