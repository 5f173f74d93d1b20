package io.pharos.store.tier;

import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a data block: records as in the log, with the three fields that compress worst made small. Queue offsets and
 * log offsets are differences to the previous record, and the body's checksum is zero. The block's checksum covers the body.
 */
final class RecordBlocks {
    private RecordBlocks() {}

    /** Converts intact records in place. */
    static void encode(byte[] records) {
        ByteBuffer all = ByteBuffer.wrap(records);
        long queueOffset = 0;
        long logOffset = 0;
        for (int at = 0; at < records.length; at += all.getInt(at)) {
            queueOffset = subtract(all, at + RecordFormat.QUEUE_OFFSET_AT, queueOffset);
            logOffset = subtract(all, at + RecordFormat.PHYSICAL_OFFSET_AT, logOffset);
            all.putInt(at + RecordFormat.CRC_AT, 0);
        }
    }

    private static long subtract(ByteBuffer all, int at, long previous) {
        long value = all.getLong(at);
        all.putLong(at, value - previous);
        return value;
    }

    /** Restores the records in place, and returns views of them. */
    static List<MessageRecord> decode(byte[] block) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(block);
        List<MessageRecord> records = new ArrayList<>();
        long queueOffset = 0;
        long logOffset = 0;
        int at = 0;
        while (at < block.length) {
            MessageRecord record = MessageRecord.at(all, at, block.length);
            if (record == null) {
                throw new IOException(
                        "a data block has no record at byte " + at + "; was it written by a newer build?");
            }
            queueOffset += record.queueOffset();
            logOffset += record.physicalOffset();
            all.putLong(at + RecordFormat.QUEUE_OFFSET_AT, queueOffset)
                    .putLong(at + RecordFormat.PHYSICAL_OFFSET_AT, logOffset)
                    .putInt(at + RecordFormat.CRC_AT, BodyCrc.of(record.body()));
            records.add(record);
            at += record.size();
        }
        return records;
    }
}
