package io.pharos.broker.client.stats;

/** Observes the messages delivered by pulls. Called on any thread; must not block. */
@FunctionalInterface
public interface PullObserver {
    void given(String group, String topic, int queueId, int messages, int bytes);

    /**
     * Called after a queue was read for a pull.
     *
     * @param found whether the read found a message
     * @param nanos the duration of the read
     */
    default void looked(boolean found, long nanos) {}
}
