package io.pharos.broker.client.stats;

/** Observes stored messages. Called on any thread; must not block. */
public interface SendObserver {

    /**
     * Called when messages were stored together.
     *
     * @param bytes the total size of their bodies
     */
    void stored(String topic, int queueId, int messages, int bytes);

    /** Follows {@link #stored}, with the properties of the request and the size of the whole records. */
    default void appended(String topic, String properties, int messages, int recordBytes) {}

    /**
     * A consumer sent a message back.
     *
     * @param dead whether it is a dead letter now
     */
    void sentBack(String group, String topic, boolean dead);
}
