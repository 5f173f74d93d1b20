package io.pharos.broker.state.offset;

import io.pharos.broker.state.position.QueueHandoverRule;
import org.jspecify.annotations.Nullable;

/** The progress of pop consumers, which a consumer offset only summarizes. Thread-safe. */
public interface PopProgress {
    /** Of a broker without pop. */
    PopProgress NONE = new PopProgress() {};

    /** Decides between the pulls and the pops of a queue. */
    default QueueHandoverRule handover() {
        return QueueHandoverRule.NONE;
    }

    /** Whether a group has popped from a topic, and no pull consumer has got further since. */
    default boolean poppedLast(String group, String topic) {
        return false;
    }

    /** How many messages at or after a consumer offset the group has finished. They are no part of its lag. */
    default long finishedAfter(String group, String topic, int queueId, long consumerOffset) {
        return 0;
    }

    /** The offset before which pops have finished every message, by the records that this replica has applied; -1 without pops. */
    default long consumed(String group, String topic, int queueId) {
        return -1;
    }

    /** A group's offsets in a topic were reset. */
    default void offsetsReset(String group, String topic) {}

    /** A pull consumer has followed a reset. Pops continue at its target too, without their receipts. */
    default void restartAt(String group, String topic, int queueId, long offset) {}

    /** A master starts with a log that ends at an offset. Pops must not skip the messages that replace lost ones. */
    default void rewindLost(long logOffset) {}

    /** A client has set a group's offset in a queue. */
    default void offsetCommitted(String group, String topic, int queueId, long offset) {}

    /**
     * Removes a group's progress before its offsets are deleted or replaced, and waits until that is confirmed.
     *
     * @param topic null for all
     */
    default void forget(String group, @Nullable String topic) {}
}
