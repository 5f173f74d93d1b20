package io.pharos.broker.admin.usage;

import io.pharos.base.Clock;
import io.pharos.broker.retention.policy.Holds;
import io.pharos.broker.retention.policy.RetentionFeature;
import io.pharos.broker.retention.policy.RetentionPolicy;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.retention.tier.TierStatus;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import io.pharos.store.queue.QueueSample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures a replica's storage. Thread-safe. It reads consume queues, and never calls tiered storage. */
public final class StorageReport {
    /** The newest messages of a queue, whose mean size stands for all. */
    private static final int SAMPLED_MESSAGES = 128;

    private final MessageStore store;
    private final Topics topics;
    private final RetentionPolicy retention;
    private final Supplier<Holds> holds;
    private final TierFeature tier;
    private final Clock clock;

    public StorageReport(MessageStore store, Topics topics, RetentionFeature retention, TierFeature tier, Clock clock) {
        this.store = store;
        this.topics = topics;
        this.retention = retention.policy();
        holds = retention::holds;
        this.tier = tier;
        this.clock = clock;
    }

    /** The status with one topic, or with the largest ones that have messages or a retention of their own. */
    public StorageStatus status(@Nullable String topic, int maxTopics) throws IOException {
        Map<String, Long> tierOnly = tier.tierOnlyMessages();
        Map<String, Long> tierBytes = tier.topicBytes();
        List<StorageStatus.Topic> measured = new ArrayList<>();
        for (TopicConfig config : selected(topic, maxTopics)) {
            String name = config.name();
            StorageStatus.Topic usage =
                    measure(config, tierBytes.getOrDefault(name, 0L), tierOnly.getOrDefault(name, 0L));
            if (topic != null
                    || usage.messages() + usage.tierBytes() > 0
                    || ReserveTime.hoursOf(config) != ReserveTime.DEFAULT) {
                measured.add(usage);
            }
        }
        measured.sort(Comparator.comparingLong(usage -> -Math.max(usage.localBytes(), usage.tierBytes())));
        return new StorageStatus(
                clock.wallMillis(),
                ReserveTime.toHours(retention.brokerMillis()),
                store.logEnd() - store.logStart(),
                store.diskPercent(),
                measured.size(),
                store.expiry().clockJumpMillis(),
                tierStatus(tierOnly.values().stream().mapToLong(Long::longValue).sum()),
                measured.stream().limit(maxTopics).toList(),
                holds.get().report().stream()
                        .filter(hold -> topic == null || hold.topic().equals(topic))
                        .toList());
    }

    private Collection<TopicConfig> selected(@Nullable String topic, int maxTopics) {
        if (maxTopics == 0) {
            return List.of();
        }
        return topic == null
                ? topics.all().values()
                : Stream.ofNullable(topics.find(topic)).toList();
    }

    private StorageStatus.@Nullable Tier tierStatus(long tierOnlyMessages) {
        TierStatus status = tier.status();
        if (!tier.isConfigured() && status.problem().isEmpty()) {
            return null;
        }
        return new StorageStatus.Tier(
                status.url(),
                status.packs(),
                status.storedBytes(),
                status.lagBytes(),
                status.lagMillis(),
                tierOnlyMessages,
                status.backup(),
                status.backupMillis(),
                status.problem(),
                localExcess(status));
    }

    private String localExcess(TierStatus status) {
        long second = store.logStart() + store.log().segmentBytes();
        if (tier.localBytes() == 0
                || store.logEnd() - store.logStart() <= tier.localBytes()
                || status.uploadedTo() < second) {
            return "";
        }
        TopicConfig longest = topics.all().values().stream()
                .max(Comparator.comparingLong(Deduplication::windowOf))
                .orElse(null);
        long window = longest == null ? 0 : Deduplication.windowOf(longest);
        if (longest == null
                || window == 0
                || store.recordAt(second)
                        .filter(first -> first.storeMillis() > clock.wallMillis() - window)
                        .isEmpty()) {
            return "";
        }
        return "the commit log exceeds tieredLocalBytes=" + tier.localBytes()
                + ", because the deduplication window of topic " + longest.name() + " keeps the last " + window / 1_000
                + " s of all topics on the local disk";
    }

    private StorageStatus.Topic measure(TopicConfig topic, long tierBytes, long tierOnlyMessages) throws IOException {
        String name = topic.name();
        long messages = 0;
        double bytes = 0;
        double unpackedBytes = 0;
        int queues = Math.max(Math.max(topic.readQueues(), topic.writeQueues()), store.queueIdLimit(name));
        for (int queueId = 0; queueId < queues; queueId++) {
            long max = store.maxOffset(name, queueId);
            long count = Math.max(0, max - store.minOffset(name, queueId));
            if (count > 0) {
                messages += count;
                QueueSample sample = store.sample(name, queueId, SAMPLED_MESSAGES);
                double factor = count / (double) Math.max(1, sample.messages());
                bytes += factor * sample.storedBytes();
                unpackedBytes += factor * sample.unpackedBytes();
            }
        }
        double localShare = messages == 0 ? 0 : Math.max(0, messages - tierOnlyMessages) / (double) messages;
        return new StorageStatus.Topic(
                name,
                ReserveTime.toHours(retention.retentionMillis(name)),
                retention.isInherited(name),
                messages,
                Math.round(bytes * localShare),
                tierBytes,
                tierOnlyMessages,
                TopicType.isBatched(topic),
                Math.round(unpackedBytes * localShare));
    }
}
