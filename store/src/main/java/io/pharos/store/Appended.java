package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;

/** Where messages went that were stored together. Immutable. */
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

    /** Where a message is in the commit log, by its number from 0. */
    public long physicalOffset(int i) {
        return physicalOffsets[i];
    }

    /** Of the first in its queue; the others follow. */
    public long queueOffset() {
        return queueOffset;
    }

    /** When, milliseconds since 1970. */
    public long storeMillis() {
        return storeMillis;
    }

    /** False when they are in the log but were not on the disk in time. */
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
