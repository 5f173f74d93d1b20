package io.pharos.broker.pop.internal;

/** A consumer group in a topic. */
record GroupTopic(String group, String topic) {
    GroupQueue queue(int queueId) {
        return new GroupQueue(group, topic, queueId);
    }
}
