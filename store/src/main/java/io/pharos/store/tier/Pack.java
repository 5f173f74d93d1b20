package io.pharos.store.tier;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The catalog's entry for one object: the messages of one window of the log and one retention class. The object consists of
 * data blocks, lookup pages, directory pages and the root, in this order. The last two parts are its index.
 *
 * @param to log offset at which its window ends
 * @param firstMillis the earliest store time in it
 * @param lastMillis the latest store time in it
 * @param topicBits the union of its topics' {@link #bitOf}
 * @param indexBytes length of the index, with which the object ends
 * @param rootBytes length of the root, with which the index ends
 */
public record Pack(
        PackName name,
        long to,
        long firstMillis,
        long lastMillis,
        long topicBits,
        long size,
        int indexBytes,
        int rootBytes,
        int rootChecksum) {
    static final int ENCODED_BYTES = 76;

    static long bitOf(String topic) {
        return 1L << ((topic.hashCode() * 0x9E3779B9) >>> 26);
    }

    static Pack read(DataInput in) throws IOException {
        byte[] bytes = new byte[ENCODED_BYTES];
        in.readFully(bytes);
        ByteBuffer all = ByteBuffer.wrap(bytes);
        return new Pack(
                new PackName(all.getInt(), all.getLong(), all.getLong(), all.getInt()),
                all.getLong(),
                all.getLong(),
                all.getLong(),
                all.getLong(),
                all.getLong(),
                all.getInt(),
                all.getInt(),
                all.getInt());
    }

    void write(DataOutput out) throws IOException {
        out.write(ByteBuffer.allocate(ENCODED_BYTES)
                .putInt(name.generation())
                .putLong(name.from())
                .putLong(name.attempt())
                .putInt(name.retentionHours())
                .putLong(to)
                .putLong(firstMillis)
                .putLong(lastMillis)
                .putLong(topicBits)
                .putLong(size)
                .putInt(indexBytes)
                .putInt(rootBytes)
                .putInt(rootChecksum)
                .array());
    }

    public String key() {
        return name.key();
    }

    public long from() {
        return name.from();
    }

    public boolean mayHold(String topic) {
        return (topicBits & bitOf(topic)) != 0;
    }

    long indexAt() {
        return size - indexBytes;
    }

    Block root() {
        return new Block(size - rootBytes, rootBytes, rootChecksum);
    }
}
