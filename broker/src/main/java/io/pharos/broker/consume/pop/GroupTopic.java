package io.pharos.broker.consume.pop;

import io.pharos.protocol.route.Names;

/**
 * A consumer group in a topic.
 *
 * @param instance as in {@link GroupQueue}
 */
record GroupTopic(String group, String topic, int instance) {
    GroupTopic(String group, String topic) {
        this(group, topic, GroupQueue.SHARED);
    }

    GroupQueue queue(int queueId) {
        return new GroupQueue(group, topic, queueId, instance);
    }

    GroupTopic withInstance(int number) {
        return new GroupTopic(group, topic, number);
    }

    /** The whole group in the topic that its consumers name, also if this is a topic of their retries. */
    GroupTopic subscription() {
        int prefix = Names.RETRY.length() + group.length() + 1;
        boolean isRetries = topic.length() > prefix
                && topic.startsWith(Names.RETRY)
                && topic.startsWith(group, Names.RETRY.length());
        return new GroupTopic(group, isRetries ? topic.substring(prefix) : topic);
    }
}
