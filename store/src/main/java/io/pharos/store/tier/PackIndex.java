package io.pharos.store.tier;

import io.pharos.protocol.internal.replication.Wire;
import io.pharos.store.queue.QueueKey;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The root of a pack.
 *
 * <pre>
 * root            version(1)
 *                 [BLOCK]                  data blocks
 *                 [QUEUE BLOCK]            directory pages, each with its first queue
 *                 [firstPosition(4) BLOCK] pages of positions
 *                 [firstHash(4) BLOCK]     pages of keys
 * directory page  [QUEUE [RUN]]
 *
 * BLOCK           position(8) length(4) CRC32C(4)
 * QUEUE           topicLength(2) topic queueId(4)
 * RUN             firstOffset(8) count(8) lastMillis(8) block(4) bytes(4)
 * </pre>
 *
 * <p>Sizes are in bytes, and numbers are big-endian. A [list] starts with its size, in 4 bytes.
 *
 * @param blocks the data blocks, by number
 * @param directory pages that list the {@link QueueSlice}s of the queues, in {@link #ORDER}. A queue is on one page
 * @param positions finds a record by its position in the window
 * @param keys finds records by the hash of a key
 */
record PackIndex(List<Block> blocks, List<Page> directory, LookupTable positions, LookupTable keys) {
    static final Comparator<QueueKey> ORDER =
            Comparator.comparing(QueueKey::topic).thenComparingInt(QueueKey::queueId);

    private static final int VERSION = 1;

    record Page(QueueKey first, Block block) {}

    static QueueKey readQueue(DataInput in) throws IOException {
        return new QueueKey(in.readUTF(), in.readInt());
    }

    static void writeQueue(QueueKey queue, DataOutput out) throws IOException {
        out.writeUTF(queue.topic());
        out.writeInt(queue.queueId());
    }

    static PackIndex decode(byte[] root) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(root));
        int version = in.readByte();
        if (version != VERSION) {
            throw new IOException("a pack has format version " + version + "; upgrade this broker");
        }
        return new PackIndex(
                Wire.readList(in, Block::read),
                Wire.readList(in, page -> new Page(readQueue(page), Block.read(page))),
                LookupTable.read(in),
                LookupTable.read(in));
    }

    byte[] encode() {
        return Wire.encode(this, (index, out) -> {
            out.writeByte(VERSION);
            Wire.writeList(blocks, out, Block::write);
            Wire.writeList(directory, out, (page, to) -> {
                writeQueue(page.first, to);
                page.block.write(to);
            });
            positions.describe(out);
            keys.describe(out);
        });
    }

    static byte[] encodePage(Map<QueueKey, List<QueueSlice>> queues) {
        return Wire.encode(
                queues,
                (all, out) -> Wire.writeList(all.entrySet(), out, (queue, to) -> {
                    writeQueue(queue.getKey(), to);
                    Wire.writeList(queue.getValue(), to, QueueSlice::write);
                }));
    }

    static Map<QueueKey, List<QueueSlice>> decodePage(byte[] page) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(page));
        Map<QueueKey, List<QueueSlice>> queues = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            queues.put(readQueue(in), Wire.readList(in, QueueSlice::read));
        }
        return queues;
    }

    /** The only page that may list a queue; null if there is none. */
    @Nullable
    Page pageOf(QueueKey queue) {
        int found = Collections.binarySearch(
                directory, new Page(queue, new Block(0, 0, 0)), Comparator.comparing(Page::first, ORDER));
        int index = found >= 0 ? found : -found - 2;
        return index < 0 ? null : directory.get(index);
    }

    /** Every block of the pack except the root. */
    List<Block> allBlocks() {
        List<Block> all = new ArrayList<>(blocks);
        positions.pages().forEach(page -> all.add(page.block()));
        keys.pages().forEach(page -> all.add(page.block()));
        directory.forEach(page -> all.add(page.block));
        return all;
    }
}
