package io.pharos.broker.pop.internal;

/** A consumer group in a queue. */
public record GroupQueue(String group, String topic, int queueId) {
    GroupTopic groupTopic() {
        return new GroupTopic(group, topic);
    }
}
