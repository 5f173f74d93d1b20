package io.pharos.broker.state.topic;

/**
 * The settings of the topic table. Immutable. The names in parentheses are Apache RocketMQ's keys.
 *
 * @param cluster the broker's cluster (brokerClusterName)
 * @param broker the broker name (brokerName)
 * @param autoCreate whether a message to an unknown topic creates it (autoCreateTopicEnable)
 * @param defaultQueues the queues of the template topic, and the maximum for an automatically created one
 *     (defaultTopicQueueNums)
 * @param clusterTopic whether the topic named after the cluster is readable and writable (clusterTopicEnable)
 * @param brokerTopic whether the topic named after the broker is readable and writable (brokerTopicEnable)
 * @param traceTopic the name of the trace topic; empty for none (traceTopicEnable, msgTraceTopicName)
 * @param delayLevels the number of delay levels (messageDelayLevel)
 */
public record TopicSettings(
        String cluster,
        String broker,
        boolean autoCreate,
        int defaultQueues,
        boolean clusterTopic,
        boolean brokerTopic,
        String traceTopic,
        int delayLevels) {}
