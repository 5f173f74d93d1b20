package io.pharos.store.internal.log;

import java.nio.ByteBuffer;
import java.util.List;

/** Records of one queue that are ready to be appended together. Only their position and store time are missing. */
public interface PendingRecords {
    /** The records of single messages; at least one. */
    static PendingRecords of(List<RecordEncoder> records) {
        return new EncoderList(records);
    }

    String topic();

    int queueId();

    int count();

    /** The size of a record in the log, by its number from 0. */
    int size(int record);

    /** Whether a record gets a consume queue entry. */
    boolean isQueued(int record);

    /** The last field of a record's consume queue entry; see {@link QueueCode}. */
    long queueCode(int record, long storeMillis);

    /** Encodes all records into a buffer, back to back. The offsets are those of the first. */
    void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis);
}
