package io.pharos.broker.pull;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** How far groups have come, as far as a pull has to do with it. Thread-safe. */
public interface Progress {

    /**
     * Somebody of a group asks for a queue, who may not have said yet who he is.
     *
     * @throws io.pharos.protocol.frame.RequestFailed when he did and was refused
     */
    void asked(String group, String topic, int queueId, long connectionId);

    /** A pull was refused, for a reason that whoever asks why nothing is consumed should know. */
    void refused(String group, String topic, int queueId, long connectionId, String remark);

    /** The first offset that a group has not consumed yet; empty when it has none in this queue. */
    OptionalLong find(String group, String topic, int queueId);

    /**
     * A push consumer asks for an offset, as it may after a loss of power that took messages which it had consumed, or when
     * its topic was deleted and is there anew: its group is put back to what it has not consumed.
     */
    void resume(String group, String topic, int queueId, long offset);

    /** Identifies the log from one start of a master to its end; null on a slave. Not part of the public API. */
    default @Nullable String logId() {
        return null;
    }

    /** The offset up to which a queue is certainly the same as under earlier log ids. May block. Not part of the public API. */
    default long intactTo(String topic, int queueId) {
        return Long.MAX_VALUE;
    }

    /** Where a group was put back or forward to and has not gone on yet; empty when it was not. */
    OptionalLong findReset(String group, String topic, int queueId);

    /** The group goes on where it was put: what it commits counts again. */
    void endReset(String group, String topic, int queueId);

    /** Somebody of a group who reads where he likes asks for an offset. */
    void seek(String group, String topic, int queueId, long offset);

    /** Takes the offset that came with a pull. One that is not possible is not taken. */
    void commit(String group, String topic, int queueId, long offset);

    /** The same with the sender's connection, by which a stale commit is recognized. */
    default void commit(String group, String topic, int queueId, long offset, long connectionId) {
        commit(group, topic, queueId, offset);
    }

    /** Whether a pull below the group's offset is provably stale, and not a deliberate rewind. */
    default boolean isStale(String group, String topic, int queueId, long offset, long connectionId) {
        return false;
    }

    /** A pull from an offset was answered; the next one is to begin at another. */
    void pulled(String group, String topic, int queueId, long from, long next, long connectionId);
}
