package io.pharos.store.tier;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The messages of one queue in one data block.
 *
 * @param end the queue offset after the last one
 * @param lastMillis the latest store time among them
 * @param block the block's number in its pack
 * @param bytes of their records, uncompressed
 */
record QueueSlice(long first, long end, long lastMillis, int block, int bytes) {
    static QueueSlice read(DataInput in) throws IOException {
        long first = in.readLong();
        return new QueueSlice(first, first + in.readLong(), in.readLong(), in.readInt(), in.readInt());
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(first);
        out.writeLong(end - first);
        out.writeLong(lastMillis);
        out.writeInt(block);
        out.writeInt(bytes);
    }
}
