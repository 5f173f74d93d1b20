package io.pharos.broker.consume.pull;

import io.pharos.protocol.broker.PullMessage;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The consumer offset operations that pulls need. Thread-safe. */
public interface PullProgress {

    /**
     * Records a pull from a consumer, which may not have sent a heartbeat yet.
     *
     * @throws io.pharos.protocol.frame.RequestFailed if its heartbeat was rejected
     */
    void asked(String group, String topic, int queueId, long connectionId);

    /** Records why a pull was rejected, for the diagnosis of stuck queues. */
    void refused(String group, String topic, int queueId, long connectionId, String remark);

    /** The first offset that a group has not consumed yet; empty when it has none in this queue. */
    OptionalLong find(String group, String topic, int queueId);

    /**
     * Checks the offset that a push consumer requests. The group is reset to its first unconsumed message if a power
     * failure lost messages that it had consumed, or if its topic was deleted and recreated.
     */
    void resume(String group, String topic, int queueId, long offset);

    /** No longer called. Not part of the public API. */
    default void resumeAfterPromotion(PullMessage pull, boolean maySeek) {}

    /** No longer called. Not part of the public API. */
    default @Nullable String logId() {
        return null;
    }

    /** No longer called. Not part of the public API. */
    default long intactTo(String topic, int queueId) {
        return Long.MAX_VALUE;
    }

    /** Returns the target of a pending offset reset; empty if there is none. */
    OptionalLong findReset(String group, String topic, int queueId);

    /** Records that the group has followed a reset, so that its commits are accepted again. */
    void endReset(String group, String topic, int queueId);

    /** Records the offset requested by a consumer that can seek. */
    void seek(String group, String topic, int queueId, long offset);

    /** Commits the offset that a pull carries. An impossible offset is ignored. */
    void commit(String group, String topic, int queueId, long offset);

    /** Commits an offset with the sender's connection, by which a stale commit is recognized. */
    default void commit(String group, String topic, int queueId, long offset, long connectionId) {
        commit(group, topic, queueId, offset);
    }

    /** Whether a pull below the group's offset is provably stale, and not a deliberate rewind. */
    default boolean isStale(String group, String topic, int queueId, long offset, long connectionId) {
        return false;
    }

    /** Records that a pull at {@code from} was served, and that the next one should start at {@code next}. */
    void pulled(String group, String topic, int queueId, long from, long next, long connectionId);
}
