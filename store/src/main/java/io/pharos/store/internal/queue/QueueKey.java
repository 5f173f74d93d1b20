package io.pharos.store.internal.queue;

/** Identifies a consume queue. */
public record QueueKey(String topic, int queueId) {
    @Override
    public String toString() {
        return topic + "/" + queueId;
    }
}
