package io.pharos.broker.retention.policy;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.store.queue.TopicExpiry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * How long each topic's messages are kept. Thread-safe.
 *
 * <p>A topic's {@code reserve.time} is <i>active</i> once a request has set it on a Pharos broker. Any other value came with a
 * store or a master of Apache RocketMQ, where it expired nothing on the disk. It can only lengthen the broker's retention.
 */
public final class RetentionPolicy implements TopicExpiry {
    private final Topics topics;
    private final RetentionTable table;
    private final LongSupplier brokerMillis;
    private final boolean hasTier;
    private final PendingChanges pending;

    /** The attribute of each topic that has one; guarded by this. */
    private final Map<String, Long> hoursByTopic = new HashMap<>();

    /** Guarded by this. */
    private final TreeMap<Long, Integer> topicsByHours = new TreeMap<>();

    private volatile long longestHours;

    /**
     * Follows the topics' attributes from now on.
     *
     * @param hasTier whether tiered storage keeps what the broker's retention deletes
     * @param pending nothing expires that these may keep
     */
    public RetentionPolicy(
            Topics topics, RetentionTable table, LongSupplier brokerMillis, boolean hasTier, PendingChanges pending) {
        this.pending = pending;
        this.topics = topics;
        this.table = table;
        this.brokerMillis = brokerMillis;
        this.hasTier = hasTier;
        topics.onChange(this::changed);
        topics.all().keySet().forEach(this::changed);
    }

    private synchronized void changed(String topic) {
        long hours = ReserveTime.hoursOf(topics.find(topic));
        Long before = hours == ReserveTime.DEFAULT ? hoursByTopic.remove(topic) : hoursByTopic.put(topic, hours);
        if (before != null) {
            topicsByHours.computeIfPresent(before, (same, count) -> count == 1 ? null : count - 1);
        }
        if (hours != ReserveTime.DEFAULT) {
            topicsByHours.merge(hours, 1, Integer::sum);
        }
        longestHours = topicsByHours.isEmpty() ? 0 : topicsByHours.lastKey();
    }

    public boolean hasTier() {
        return hasTier;
    }

    /** The broker's {@code fileReservedTime}. */
    public long brokerMillis() {
        return brokerMillis.getAsLong();
    }

    /** A topic's retention; {@link Long#MAX_VALUE} if it has no end. Never too short, even before the state is restored. */
    public long retentionMillis(String topic) {
        if (topic.equals(TransactionFormat.HALF_TOPIC)) {
            // A discarded transaction can be committed as long as a broker without a tier would have its half message.
            return Math.max(brokerMillis(), ReserveTime.toMillis(longestHours));
        }
        if (pending.topics().contains(topic)) {
            return Long.MAX_VALUE;
        }
        long hours = ReserveTime.hoursOf(topics.find(topic));
        long own = ReserveTime.toMillis(hours);
        return isActive(hours, table.get(topic)) ? own : Math.max(own, brokerMillis());
    }

    /** Whether a topic's messages stay readable until their segment of the commit log is deleted. */
    public boolean expiresWithSegment(String topic) {
        return !hasTier && !isActive(ReserveTime.hoursOf(topics.find(topic)), table.get(topic));
    }

    /** As {@link #retentionMillis}, but longer if the segments stay for another topic's retention. */
    public long readableMillis(String topic) {
        return Math.max(retentionMillis(topic), expiresWithSegment(topic) ? minKeepMillis() : 0);
    }

    /** Whether a topic has a {@code reserve.time} that is not active. */
    public boolean isInherited(String topic) {
        long hours = ReserveTime.hoursOf(topics.find(topic));
        return hours != ReserveTime.DEFAULT && !isActive(hours, table.get(topic));
    }

    /** The topics that are {@link #isInherited}, sorted. */
    public synchronized List<String> inherited() {
        return hoursByTopic.keySet().stream().filter(this::isInherited).sorted().toList();
    }

    static boolean isActive(long hours, RetentionTable.Entry entry) {
        return hours != ReserveTime.DEFAULT && hours == entry.hours();
    }

    @Override
    public long expiredBefore(String topic, int queueId) {
        return table.get(topic).expiredBefore().get(queueId);
    }

    @Override
    public long minKeepMillis() {
        return hasTier ? 0 : pending.topics().isEmpty() ? ReserveTime.toMillis(longestHours) : Long.MAX_VALUE;
    }
}
