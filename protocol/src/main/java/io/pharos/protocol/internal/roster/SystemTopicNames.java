package io.pharos.protocol.internal.roster;

import io.pharos.protocol.message.DelayLevels;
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

    private SystemTopicNames() {}

    public static boolean contains(String topic, String cluster, String brokerName) {
        return FIXED.contains(topic)
                || topic.startsWith("rmq_sys_")
                || topic.startsWith("RMQ_SYS_")
                || topic.equals(brokerName)
                || topic.equals(cluster)
                || topic.equals(cluster + "_REPLY_TOPIC");
    }
}
