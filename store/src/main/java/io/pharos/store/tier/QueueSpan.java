package io.pharos.store.tier;

import io.pharos.store.queue.QueueKey;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The messages of one queue in one pack.
 *
 * @param end the queue offset after the last one
 * @param logOffset of the first one
 * @param bytes of their records, uncompressed
 */
public record QueueSpan(QueueKey queue, long first, long end, long logOffset, long bytes) {
    static QueueSpan read(DataInput in) throws IOException {
        return new QueueSpan(PackIndex.readQueue(in), in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }

    void write(DataOutput out) throws IOException {
        PackIndex.writeQueue(queue, out);
        out.writeLong(first);
        out.writeLong(end);
        out.writeLong(logOffset);
        out.writeLong(bytes);
    }
}
