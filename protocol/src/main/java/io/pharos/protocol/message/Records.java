package io.pharos.protocol.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads records that are stored back to back, as in the body of a pull or pop response. */
public final class Records {
    private Records() {}

    /**
     * Views of the records between the buffer's position and limit.
     *
     * @throws IllegalArgumentException if the bytes are not whole records
     */
    public static List<MessageRecord> of(ByteBuffer buffer) {
        List<MessageRecord> records = new ArrayList<>();
        int at = buffer.position();
        while (at < buffer.limit()) {
            MessageRecord record = MessageRecord.at(buffer, at, buffer.limit());
            if (record == null) {
                throw new IllegalArgumentException("no message record at byte " + (at - buffer.position()));
            }
            records.add(record);
            at += record.size();
        }
        return records;
    }

    /** The parts of a record with another retry count. Only the count is a copy. */
    public static List<ByteBuffer> withReconsumeTimes(MessageRecord record, int reconsumeTimes) {
        int at = RecordFormat.BORN_HOST_AT
                + RecordFormat.bornHostBytes(record.sysFlag())
                + Long.BYTES
                + RecordFormat.storeHostBytes(record.sysFlag());
        int after = at + Integer.BYTES;
        ByteBuffer bytes = record.bytes();
        return List.of(
                bytes.slice(0, at),
                ByteBuffer.allocate(Integer.BYTES).putInt(0, reconsumeTimes),
                bytes.slice(after, record.size() - after));
    }
}
