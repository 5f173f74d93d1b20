package io.pharos.store.replica;

import io.pharos.store.log.CorruptRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** What a replica's log lacks, and the ways to repair it from another replica. Thread-safe. */
public interface RepairableLog {
    /** Whether records before the log's start may be unexpired: they were deleted for disk space, or lost. */
    boolean lacksUnexpired();

    /** Whether even the newest record has expired. */
    boolean isExpired();

    /** Whether the log could grow by this much without the disk reaching the first of its limits. */
    boolean hasCapacityFor(long bytes);

    /**
     * Empties a fenced log, its queues and its index. The segments move to a directory beside the log, where retention
     * deletes them as it would have in the log.
     */
    void clear() throws IOException;

    /** Offset of the first corrupt record that was found while the store was open; negative for none. */
    long corruptRecord();

    /** Checks the records that overlap a range of one segment. Returns whether one is corrupt. May read the whole segment. */
    boolean findCorruption(long from, long to) throws IOException;

    /**
     * A copy of the record, or the end marker of a segment, at an offset. It is empty if the log has neither there.
     *
     * @throws CorruptRecordException if the record is corrupt
     */
    ByteBuffer copyRecord(long offset) throws IOException;

    /** Durably overwrites a corrupt record with another replica's {@link #copyRecord}. */
    void repair(long offset, ByteBuffer record) throws IOException;

    /** Gives up a corrupt record that no replica can supply: a filler replaces it, as in recovery. */
    void discard(long offset) throws IOException;
}
