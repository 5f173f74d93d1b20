package io.pharos.store.queue;

/** Identifies a consume queue. */
public record QueueKey(String topic, int queueId) {
    @Override
    public String toString() {
        return topic + "/" + queueId;
    }
}
