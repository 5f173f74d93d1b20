package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.PendingRecords;

/** The result of an append: the positions of messages that were stored together. Immutable. */
public final class Appended {
    private final long[] physicalOffsets;
    private final long queueOffset;
    private final long storeMillis;
    private final Outcome outcome;
    private final int bytes;
    private final int unpackedBytes;

    private Appended(
            long[] physicalOffsets, long queueOffset, long storeMillis, int bytes, int unpackedBytes, Outcome outcome) {
        this.unpackedBytes = unpackedBytes;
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
                record.size(),
                outcome);
    }

    static Appended of(PendingRecords records, long physical, long queueOffset, long storeMillis) {
        int messages = 0;
        for (int i = 0; i < records.count(); i++) {
            messages += records.messages(i);
        }
        long[] offsets = new long[messages];
        int filled = 0;
        int bytes = 0;
        int unpackedBytes = 0;
        for (int i = 0; i < records.count(); i++) {
            for (int member = 0; member < records.messages(i); member++) {
                offsets[filled++] = physical + bytes + member;
            }
            bytes += records.size(i);
            unpackedBytes += records.unpackedBytes(i);
        }
        return new Appended(offsets, queueOffset, storeMillis, bytes, unpackedBytes, Outcome.COMPLETE);
    }

    /**
     * The size that the messages have as ordinary records. Only on a batch topic does it differ from {@link #bytes}.
     */
    public int unpackedBytes() {
        return unpackedBytes;
    }

    /** Total size of the records in the commit log. */
    public int bytes() {
        return bytes;
    }

    /** Number of messages. */
    public int count() {
        return physicalOffsets.length;
    }

    /**
     * The commit log offset of a message, by its zero-based index. For a member of a batch record, that is the record's
     * offset plus the member's index.
     */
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
        return new Appended(physicalOffsets, queueOffset, storeMillis, bytes, unpackedBytes, other);
    }

    enum Outcome {
        COMPLETE,
        FLUSH_TIMEOUT,
        REPLICA_TIMEOUT,
        REPLICA_MISSING
    }
}
