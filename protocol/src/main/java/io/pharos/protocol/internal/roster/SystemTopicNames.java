package io.pharos.protocol.internal.roster;

import io.pharos.protocol.message.DelayLevels;
import java.util.List;
import java.util.Set;

/** Recognizes the topics that Pharos's and Apache RocketMQ's brokers create for themselves. */
public final class SystemTopicNames {
    private static final Set<String> FIXED = Set.of(
            "TBW102",
            DelayLevels.TOPIC,
            "BenchmarkTest",
            "TRANS_CHECK_MAX_TIME_TOPIC",
            "SELF_TEST_TOPIC",
            "OFFSET_MOVED_EVENT",
            "CHECKPOINT_TOPIC");

    private static final String PREFIX = "rmq_sys_";

    /** Pharos's timers and state, and Apache RocketMQ's timers, pop checkpoints, members and tier index. */
    private static final List<String> INTERNAL_PREFIXES = List.of(
            "rmq_sys_pharos_",
            "rmq_sys_PHAROS_",
            "rmq_sys_wheel_timer",
            "rmq_sys_REVIVE_LOG_",
            "rmq_sys_SYNC_BROKER_MEMBER_",
            "rmq_sys_INDEX");

    private SystemTopicNames() {}

    /** Whether a name begins with {@code rmq_sys_}, and only brokers write the topic. */
    public static boolean isInternal(String topic) {
        return topic.startsWith(PREFIX) && INTERNAL_PREFIXES.stream().anyMatch(topic::startsWith);
    }

    /** Whether a name begins with {@code rmq_sys_}, and clients write the topic, such as {@code rmq_sys_TRACE_DATA_REGION}. */
    public static boolean isOfClients(String topic) {
        return topic.startsWith(PREFIX) && !isInternal(topic);
    }

    public static boolean contains(String topic, String cluster, String brokerName) {
        return FIXED.contains(topic)
                || topic.startsWith(PREFIX)
                || topic.startsWith("RMQ_SYS_")
                || topic.equals(brokerName)
                || topic.equals(cluster)
                || topic.equals(cluster + "_REPLY_TOPIC");
    }
}
