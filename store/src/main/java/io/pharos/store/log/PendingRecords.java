package io.pharos.store.log;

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

    /** The number of messages in a record. */
    default int messages(int record) {
        return 1;
    }

    /** The size of a record's messages as ordinary records. */
    default int unpackedBytes(int record) {
        return size(record);
    }

    /** Whether the records belong to a batch topic. */
    boolean isOfBatchTopic();

    /** Whether a record gets a consume queue entry. */
    boolean isQueued(int record);

    /** The last field of a record's consume queue entry; see {@link QueueCode}. */
    long queueCode(int record, long storeMillis);

    /** Encodes all records into a buffer, back to back. The offsets are those of the first. */
    void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis);
}
