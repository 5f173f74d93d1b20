package io.pharos.broker.state.topic;

import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The broker's system topics. Source: Apache RocketMQ's {@code TopicConfigManager} and {@code TopicValidator}. */
final class SystemTopics {
    /** The topic whose settings automatically created topics inherit. */
    static final String TEMPLATE = "TBW102";

    private static final String PREFIX = "rmq_sys_";
    private static final int READ_WRITE = Permission.READ | Permission.WRITE;
    private static final Set<String> NAMES = Set.of(
            TEMPLATE,
            DelayLevels.TOPIC,
            "BenchmarkTest",
            "RMQ_SYS_TRANS_HALF_TOPIC",
            "RMQ_SYS_TRACE_TOPIC",
            "RMQ_SYS_TRANS_OP_HALF_TOPIC",
            "TRANS_CHECK_MAX_TIME_TOPIC",
            "SELF_TEST_TOPIC",
            "OFFSET_MOVED_EVENT",
            "CHECKPOINT_TOPIC",
            "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC",
            "RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC");
    private static final Set<String> FORBIDDEN = Set.of(
            DelayLevels.TOPIC,
            "RMQ_SYS_TRANS_HALF_TOPIC",
            "RMQ_SYS_TRANS_OP_HALF_TOPIC",
            "TRANS_CHECK_MAX_TIME_TOPIC",
            "SELF_TEST_TOPIC",
            "OFFSET_MOVED_EVENT",
            "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC",
            "RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC");
    private static final int BENCHMARK_QUEUES = 1024;
    private static final int CLUSTER_QUEUES = 16;
    private static final int DELAY_QUEUES = 18;

    private SystemTopics() {}

    /** Returns the topics that a broker has from startup. */
    static List<TopicConfig> of(TopicSettings settings) {
        List<TopicConfig> topics = new ArrayList<>();
        topics.add(topic("SELF_TEST_TOPIC", 1, READ_WRITE));
        if (settings.autoCreate()) {
            topics.add(topic(TEMPLATE, settings.defaultQueues(), READ_WRITE | Permission.INHERIT));
        }
        topics.add(topic("BenchmarkTest", BENCHMARK_QUEUES, READ_WRITE));
        topics.add(topic(
                settings.cluster(), CLUSTER_QUEUES, Permission.INHERIT | (settings.clusterTopic() ? READ_WRITE : 0)));
        topics.add(topic(settings.broker(), 1, Permission.INHERIT | (settings.brokerTopic() ? READ_WRITE : 0)));
        topics.add(topic("OFFSET_MOVED_EVENT", 1, READ_WRITE));
        topics.add(topic(DelayLevels.TOPIC, Math.max(DELAY_QUEUES, settings.delayLevels()), READ_WRITE));
        if (!settings.traceTopic().isEmpty()) {
            topics.add(topic(settings.traceTopic(), 1, READ_WRITE));
        }
        topics.add(topic(settings.cluster() + "_REPLY_TOPIC", 1, READ_WRITE));
        return topics;
    }

    /** Whether a topic is defined only by the broker's settings and cannot be changed otherwise. */
    static boolean isConfigured(String topic, TopicSettings settings) {
        return topic.equals(TEMPLATE) || topic.equals(settings.cluster()) || topic.equals(settings.broker());
    }

    static boolean isSystem(String topic) {
        return NAMES.contains(topic) || topic.startsWith(PREFIX);
    }

    /** Whether clients may not send to a topic, because the broker writes it for itself. */
    static boolean isForbidden(String topic) {
        return FORBIDDEN.contains(topic) || SystemTopicNames.isInternal(topic);
    }

    static TopicConfig topic(String name, int queues, int permission) {
        return new TopicConfig(name, queues, queues, permission, 0, false, "SINGLE_TAG", Map.of());
    }
}
