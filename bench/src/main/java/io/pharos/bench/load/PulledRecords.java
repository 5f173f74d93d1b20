package io.pharos.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The records in a pull response. Brokers and producers must have IPv4 addresses. */
public final class PulledRecords {
    private static final int QUEUE_OFFSET_AT = 20;
    private static final int BODY_LENGTH_AT = 84;
    private static final int BODY_AT = 88;

    private PulledRecords() {}

    /** Receives each message's body. */
    public interface Bodies {
        void body(ByteBuffer bytes, int at);
    }

    /**
     * Iterates over the records.
     *
     * @param first the queue offset of the first record; the following offsets must be consecutive
     * @return the number of records
     */
    public static int walk(byte[] bytes, int at, int length, long first, Bodies bodies) throws IOException {
        ByteBuffer records = ByteBuffer.wrap(bytes);
        int end = at + length;
        int count = 0;
        for (int record = at; record < end; record += records.getInt(record)) {
            long offset = records.getLong(record + QUEUE_OFFSET_AT);
            if (offset != first + count || records.getInt(record + BODY_LENGTH_AT) != ClientFrames.BODY_BYTES) {
                throw new IOException(
                        "at offset " + (first + count) + " the broker gave another message, of " + offset);
            }
            bodies.body(records, record + BODY_AT);
            count++;
        }
        return count;
    }
}
