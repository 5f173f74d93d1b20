package io.pharos.broker.core.queue;

/** The moved keys of a topic whose earlier messages a group has yet to finish in another queue. Immutable. */
public interface HeldKeys {
    /** Whether a message must wait. All brokers compute the same hash of a key. */
    boolean contains(long keyHash, int queueId, long offset);
}
