package io.pharos.admin.internal.drain;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupsOnBroker;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a broker holds and how far it has been consumed.
 *
 * @param indexed whether everything stored before the offsets were read is visible in {@code queues}
 * @param queues by topic and queue id, including the broker's internal queues
 */
record BrokerSnapshot(
        KeyValues config,
        BrokerRuntime runtime,
        GroupsOnBroker groups,
        boolean indexed,
        Map<String, TopicConfig> topics,
        Map<String, List<QueueRange>> queues) {
    static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";
    static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    static final String REVIVE_PREFIX = "rmq_sys_REVIVE_LOG_";

    /**
     * Reads all offsets before all queue ends. A message that moves between queues is stored in the next queue before
     * the offset of the previous one advances, so in this order it may be counted twice but is never missed.
     */
    static BrokerSnapshot read(BrokerClient broker) {
        KeyValues config = broker.config();
        BrokerRuntime runtime = broker.runtime();
        GroupsOnBroker groups = GroupsOnBroker.read(broker, group -> !ResourceNames.isSystemGroup(group));
        boolean indexed = broker.runtime().stats().number("dispatchBehindBytes") <= 0;
        Map<String, TopicConfig> topics = broker.topics();
        Map<String, Integer> counts = new TreeMap<>();
        topics.forEach((name, topic) -> counts.put(name, Math.max(topic.readQueues(), topic.writeQueues())));
        // Offsets reveal queues that were removed from a topic and may still hold messages.
        groups.offsets()
                .entries()
                .forEach((key, offsets) -> offsets.keySet()
                        .forEach(queueId ->
                                counts.computeIfPresent(key.topic(), (topic, count) -> Math.max(count, queueId + 1))));
        counts.merge(DelayLevels.TOPIC, delayLevels(config).count(), Math::max);
        if (!runtime.isPharos()) {
            counts.putIfAbsent(HALF_TOPIC, 1);
            counts.putIfAbsent(TIMER_TOPIC, 1);
        }
        return new BrokerSnapshot(
                config,
                runtime,
                groups,
                indexed,
                topics,
                broker.client().map(counts.keySet(), topic -> broker.ranges(topic, requireNonNull(counts.get(topic)))));
    }

    /** Whether the broker moves this topic's messages to other topics later. */
    static boolean isStaging(String topic) {
        return topic.equals(DelayLevels.TOPIC)
                || topic.equals(HALF_TOPIC)
                || topic.equals(TIMER_TOPIC)
                || topic.startsWith(REVIVE_PREFIX);
    }

    List<QueueRange> queuesOf(String topic) {
        return queues.getOrDefault(topic, List.of());
    }

    /** The end of a queue; 0 if it did not exist. */
    long maxOffset(String topic, int queueId) {
        return queueId < queuesOf(topic).size() ? queuesOf(topic).get(queueId).max() : 0;
    }

    boolean isReadOnly() {
        return !Permissions.canWrite(config.get(BrokerClient.PERMISSION_KEY, Integer::parseInt));
    }

    List<DelayQueue> delayQueues() {
        DelayLevels levels = delayLevels(config);
        List<DelayQueue> all = new ArrayList<>();
        for (QueueRange range : queuesOf(DelayLevels.TOPIC)) {
            int level = all.size() + 1;
            long delivered = Math.max(range.min(), runtime.delayOffset(level));
            long copied = groups.offsets().marker(ResourceNames.HANDOVER_GROUP, DelayLevels.TOPIC, level - 1, range);
            all.add(new DelayQueue(
                    level,
                    levels.delay(Math.min(level, levels.count())),
                    delivered,
                    Math.max(delivered, copied),
                    range.max()));
        }
        return all;
    }

    /** The number of handed-over messages that this broker would also deliver if it kept running. */
    long duplicates() {
        return delayQueues().stream()
                .mapToLong(queue -> queue.start() - queue.delivered())
                .sum();
    }

    private static DelayLevels delayLevels(KeyValues config) {
        return config.get("messageDelayLevel", DelayLevels::parse);
    }
}
