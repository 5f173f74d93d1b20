package io.pharos.store.log;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The whole, checked records at the start of bytes received from another replica. All are in one segment.
 *
 * @param bytes the records, and the blank marker if it follows them
 * @param end offset of the log after them; the segment's end after a blank marker
 */
public record RawBatch(long offset, ByteBuffer bytes, List<MessageRecord> records, long end) {
    /**
     * Parses records up to the first incomplete one.
     *
     * @throws IOException if a record is corrupt or does not fit the segment size
     */
    public static RawBatch parse(long offset, ByteBuffer received, int segmentBytes) throws IOException {
        ByteBuffer bytes = received.slice();
        int capacity = (int) (segmentBytes - offset % segmentBytes);
        List<MessageRecord> records = new ArrayList<>();
        int at = 0;
        while (bytes.limit() - at >= RecordFormat.BLANK_BYTES) {
            int size = bytes.getInt(at);
            int magic = bytes.getInt(at + RecordFormat.MAGIC_AT);
            boolean blank = magic == RecordFormat.BLANK;
            if (blank && size == capacity - at) {
                return new RawBatch(offset, bytes.slice(0, at + RecordFormat.BLANK_BYTES), records, offset + capacity);
            }
            if (!blank && magic != RecordFormat.V1 && magic != RecordFormat.V2) {
                throw corrupt(offset + at);
            }
            if (blank || size > capacity - at - RecordFormat.BLANK_BYTES) {
                throw new CorruptRecordException(
                        offset + at,
                        "the record at offset " + (offset + at) + " does not fit segments of " + segmentBytes
                                + " bytes; give master and slave the same mappedFileSizeCommitLog");
            }
            if (size > bytes.limit() - at) {
                break;
            }
            MessageRecord record = MessageRecord.at(bytes, at, bytes.limit());
            if (record == null
                    || record.physicalOffset() != offset + at
                    || !RecordChecks.isIntact(record)
                    || !isDirectoryName(record.topic())) {
                throw corrupt(offset + at);
            }
            records.add(record);
            at += size;
        }
        return new RawBatch(offset, bytes.slice(0, at), records, offset + at);
    }

    /** Whether a topic received from another replica can name its queues' directory. */
    public static boolean isDirectoryName(String topic) {
        for (int i = 0; i < topic.length(); i++) {
            char c = topic.charAt(i);
            if (c < ' ' || c == '/' || c == '\\') {
                return false;
            }
        }
        return !topic.isEmpty() && !topic.equals(".") && !topic.equals("..");
    }

    private static IOException corrupt(long offset) {
        return new CorruptRecordException(
                offset,
                "the record received for offset " + offset
                        + " is corrupt and was not stored; if this repeats, check the master's disk");
    }
}
