package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;

/** The result of an append: the positions of messages that were stored together. Immutable. */
public final class Appended {
    private final long[] physicalOffsets;
    private final long queueOffset;
    private final long storeMillis;
    private final Outcome outcome;
    private final int bytes;

    Appended(long[] physicalOffsets, long queueOffset, long storeMillis, int bytes, Outcome outcome) {
        this.bytes = bytes;
        this.physicalOffsets = physicalOffsets;
        this.queueOffset = queueOffset;
        this.storeMillis = storeMillis;
        this.outcome = outcome;
    }

    static Appended of(MessageRecord record, Outcome outcome) {
        return new Appended(
                new long[] {record.physicalOffset()},
                record.queueOffset(),
                record.storeMillis(),
                record.size(),
                outcome);
    }

    /** Total size of the records in the commit log. */
    public int bytes() {
        return bytes;
    }

    /** Number of messages. */
    public int count() {
        return physicalOffsets.length;
    }

    /** The commit log offset of a message, by its zero-based index. */
    public long physicalOffset(int i) {
        return physicalOffsets[i];
    }

    /** The queue offset of the first message. The others have consecutive offsets. */
    public long queueOffset() {
        return queueOffset;
    }

    /** The store time in milliseconds since 1970. */
    public long storeMillis() {
        return storeMillis;
    }

    /** False if the messages are in the commit log but were not flushed in time. */
    public boolean durable() {
        return outcome != Outcome.FLUSH_TIMEOUT;
    }

    /** Offset of the commit log after the last record. */
    public long endOffset() {
        return physicalOffsets[0] + bytes;
    }

    /** False when they are stored here, but the required slaves were missing or too slow. */
    public boolean replicated() {
        return outcome != Outcome.REPLICA_TIMEOUT && !replicaMissing();
    }

    /** Whether too few slaves were available to wait for. */
    public boolean replicaMissing() {
        return outcome == Outcome.REPLICA_MISSING;
    }

    Appended as(Outcome other) {
        return new Appended(physicalOffsets, queueOffset, storeMillis, bytes, other);
    }

    enum Outcome {
        COMPLETE,
        FLUSH_TIMEOUT,
        REPLICA_TIMEOUT,
        REPLICA_MISSING
    }
}
