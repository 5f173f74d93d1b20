package io.pharos.store;

/** Notified when messages become readable. Called on the thread that made them readable; must not block. */
@FunctionalInterface
public interface ArrivalListener {

    /**
     * Called when a queue has new messages.
     *
     * @param nextOffset the offset after the queue's newest message
     */
    void arrived(String topic, int queueId, long nextOffset);
}
