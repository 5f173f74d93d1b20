package io.pharos.store.tier;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.queue.QueueKey;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes one pack to a spool file. */
public final class PackWriter {
    /** A data block ends before the record that would take it beyond this, uncompressed. */
    private static final int BLOCK_BYTES = 256 * 1024;

    private static final int PAGE_QUEUES = 256;

    /** A window counts a common key about once, and a pack lists it for each block. */
    private static final int KEY_SLACK = 65_536;

    private final LogWindow window;
    private final OutputStream out;
    private final List<Block> blocks = new ArrayList<>();
    private final Map<QueueKey, List<QueueSlice>> runs = new LinkedHashMap<>();
    private final List<QueueSpan> spans = new ArrayList<>();
    private final KeyHashes hashes = new KeyHashes();
    private long[] keys;
    private ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);

    private int keyCount;

    /** The bytes of compressed batches in the block. */
    private int compressedBytes;

    private long size;
    private long firstMillis = Long.MAX_VALUE;
    private long lastMillis;
    private long topicBits;

    /** A pack in its spool file, and what it has of each queue. */
    public record Written(Pack pack, Path file, List<QueueSpan> spans) {}

    private PackWriter(LogWindow window, List<QueueKey> queues, OutputStream out) {
        this.window = window;
        this.out = out;
        int expected =
                queues.stream().mapToInt(queue -> window.chainOf(queue).keys).sum();
        keys = new long[expected + KEY_SLACK];
    }

    /** Writes the records of one of the window's {@link LogWindow#classes}. */
    public static Written write(LogWindow window, List<QueueKey> queues, PackName name, Path file) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            PackWriter writer = new PackWriter(window, queues, out);
            for (QueueKey queue : queues) {
                writer.add(queue);
            }
            return new Written(writer.finish(name), file, writer.spans);
        }
    }

    private void add(QueueKey queue) throws IOException {
        LogWindow.Chain chain = window.chainOf(queue);
        List<QueueSlice> own = new ArrayList<>(1);
        long logOffset = -1;
        int following = chain.head;
        for (int i = 0; i < chain.records; i++) {
            int next = following;
            following = window.successor(next);
            if (block.position() + window.size(next) > BLOCK_BYTES) {
                endBlock();
                block = window.size(next) > block.capacity() ? ByteBuffer.allocate(window.size(next)) : block;
            }
            MessageRecord record = window.read(next, block);
            if (record != null) {
                logOffset = logOffset < 0 ? record.physicalOffset() : logOffset;
                index(record, own);
                boolean isCompressed =
                        InnerBatch.isBatch(record.sysFlag()) && (record.sysFlag() & SysFlag.COMPRESSED) != 0;
                compressedBytes += isCompressed ? record.body().remaining() : 0;
                window.packed(next, blocks.size());
                block.position(block.position() + record.size());
            }
        }
        if (!own.isEmpty()) {
            runs.put(queue, own);
            spans.add(new QueueSpan(
                    queue,
                    own.get(0).first(),
                    own.getLast().end(),
                    logOffset,
                    own.stream().mapToLong(QueueSlice::bytes).sum()));
            topicBits |= Pack.bitOf(queue.topic());
        }
    }

    private void index(MessageRecord record, List<QueueSlice> own) {
        int number = blocks.size();
        long millis = record.storeMillis();
        long end = InnerBatch.endOffset(record);
        QueueSlice last = own.isEmpty() ? null : own.getLast();
        if (last != null && last.block() == number) {
            own.set(
                    own.size() - 1,
                    new QueueSlice(
                            last.first(),
                            end,
                            Math.max(millis, last.lastMillis()),
                            number,
                            last.bytes() + record.size()));
        } else {
            own.add(new QueueSlice(record.queueOffset(), end, millis, number, record.size()));
        }
        firstMillis = Math.min(firstMillis, millis);
        lastMillis = Math.max(lastMillis, millis);
        hashes.forEachNew(record, hash -> {
            if (keyCount == keys.length) {
                keys = Arrays.copyOf(keys, keyCount + keyCount / 4);
            }
            keys[keyCount++] = LookupTable.entry(hash, number);
        });
    }

    private void endBlock() throws IOException {
        if (block.position() > 0) {
            byte[] records = Arrays.copyOf(block.array(), block.position());
            RecordBlocks.encode(records);
            // The headers of small batches still gain from compression.
            boolean isCompressed = compressedBytes > records.length / 10 * 9;
            blocks.add(appendFrame(isCompressed ? ZstdFrames.frame(records) : ZstdFrames.compress(records)));
            compressedBytes = 0;
            block.clear();
            hashes.forget();
        }
    }

    private Block append(byte[] content) throws IOException {
        return appendFrame(ZstdFrames.compress(content));
    }

    private Block appendFrame(byte[] stored) throws IOException {
        out.write(stored);
        size += stored.length;
        return new Block(size - stored.length, stored.length, Block.checksumOf(stored));
    }

    private Pack finish(PackName name) throws IOException {
        endBlock();
        LookupTable byPosition = LookupTable.write(window.endPack(blocks.size()).iterator(), this::append);
        Arrays.sort(keys, 0, keyCount);
        LookupTable byKey = LookupTable.write(Arrays.stream(keys, 0, keyCount).iterator(), this::append);
        long indexAt = size;
        List<PackIndex.Page> directory = new ArrayList<>();
        for (int from = 0; from < spans.size(); from += PAGE_QUEUES) {
            Map<QueueKey, List<QueueSlice>> page = new LinkedHashMap<>();
            spans.subList(from, Math.min(spans.size(), from + PAGE_QUEUES))
                    .forEach(span -> page.put(span.queue(), Objects.requireNonNull(runs.get(span.queue()))));
            directory.add(new PackIndex.Page(spans.get(from).queue(), append(PackIndex.encodePage(page))));
        }
        Block root = append(new PackIndex(blocks, directory, byPosition, byKey).encode());
        return new Pack(
                name,
                window.to(),
                firstMillis,
                lastMillis,
                topicBits,
                size,
                (int) (size - indexAt),
                root.length(),
                root.checksum());
    }
}
