package io.pharos.broker.consume.lite;

/** Keeps the order of a lite topic that a command moves to another broker group. Thread-safe; never blocks. */
public interface NameOrder {
    /** For a broker whose names never move. */
    NameOrder NONE = new NameOrder() {};

    /** Whether another broker group may have earlier messages of a name. */
    default boolean hasMoved(String topic, String name) {
        return false;
    }

    /** The version of the parent's slots by which a name's message was sent. */
    default long versionOf(String topic, String name, int queueId, long queueOffset) {
        return 0;
    }

    /** Whether a group is known to have finished a name's messages from before a version. If not, it finds out for a later call. */
    default boolean hasFinishedBefore(String group, String topic, String name, long version) {
        return true;
    }
}
