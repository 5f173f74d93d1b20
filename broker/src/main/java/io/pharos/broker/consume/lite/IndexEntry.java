package io.pharos.broker.consume.lite;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The place of one message of a lite topic in the parent's queues. Entries are numbered in the order of the commit log.
 *
 * <pre>
 * 0        8          16     24           32        36            44            52       56
 * | offset | previous | jump | jumpOffset | queueId | queueOffset | storeMillis | CRC32C |
 * </pre>
 *
 * <p>The fields are big-endian, and the checksum covers the 52 bytes before it.
 *
 * @param offset of the message in its lite topic
 * @param previous the entry of the lite topic's message before it; negative for none
 * @param jump the entry of an earlier message, by which a search skips those between; negative for none
 * @param jumpOffset that message's offset
 */
record IndexEntry(
        long offset, long previous, long jump, long jumpOffset, int queueId, long queueOffset, long storeMillis) {
    static final int BYTES = 56;

    void write(ByteBuffer out) {
        int start = out.position();
        out.putLong(offset).putLong(previous).putLong(jump).putLong(jumpOffset);
        out.putInt(queueId).putLong(queueOffset).putLong(storeMillis);
        out.putInt(checksum(out, start));
    }

    /** Null if the bytes are corrupt. */
    static @Nullable IndexEntry read(ByteBuffer bytes, int start) {
        ByteBuffer in = bytes.slice(start, BYTES);
        IndexEntry entry = new IndexEntry(
                in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getLong(), in.getLong());
        return in.getInt() == checksum(bytes, start) ? entry : null;
    }

    private static int checksum(ByteBuffer bytes, int start) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }
}
