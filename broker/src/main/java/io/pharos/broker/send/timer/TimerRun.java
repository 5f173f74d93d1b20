package io.pharos.broker.send.timer;

import io.pharos.protocol.extension.TimerKey;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An immutable file of timers and tombstones in key order. Thread-safe.
 *
 * <pre>
 * entry: due time (8), id (8), payload length (4; 0 for a tombstone), payload CRC (4), header CRC (4), payload
 * index: due time (8), id (8) and position (8) of an entry in each block, then a CRC (4)
 * only with hashed keys: a {@link HashFilter}, then a CRC (4)
 * </pre>
 *
 * The header CRC covers the entry's position, so a reader finds the next entry after a corrupt one.
 */
final class TimerRun implements Closeable {
    static final int HEADER_BYTES = TimerKey.BYTES + 3 * Integer.BYTES;
    static final int INDEX_ENTRY_BYTES = TimerKey.BYTES + Long.BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(TimerRun.class);
    private static final int PAYLOAD_CRC_AT = TimerKey.BYTES + Integer.BYTES;
    private static final int HEADER_CRC_AT = PAYLOAD_CRC_AT + Integer.BYTES;

    private final Path file;
    private final FileChannel channel;
    private final Layout layout;
    private final int blockBytes;
    private volatile @Nullable HashFilter filter;
    private volatile @Nullable ByteBuffer index;
    private volatile long reportedCorrupt = -1;

    /**
     * What a snapshot records of a run.
     *
     * @param dataEnd the position after the last entry
     */
    record Layout(long dataEnd, int indexEntries, TimerKey lastKey) {}

    TimerRun(Path file, Layout layout, RunFormat format) throws IOException {
        blockBytes = format.blockBytes();
        this.file = file;
        this.layout = layout;
        channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    Path file() {
        return file;
    }

    Layout layout() {
        return layout;
    }

    /** The first intact entry at or after a position; null if there is none. */
    @Nullable
    Entry entryAt(long position) throws IOException {
        return entryAt(position, ByteBuffer.allocate(0), position);
    }

    private @Nullable Entry entryAt(long position, ByteBuffer cached, long cachedAt) throws IOException {
        ByteBuffer block = cached;
        long blockAt = cachedAt;
        for (long at = position; at + HEADER_BYTES <= layout.dataEnd; at++) {
            if (at + HEADER_BYTES > blockAt + block.limit()) {
                blockAt = at;
                block = read(at, (int) Math.min(blockBytes, layout.dataEnd - at));
                if (block.limit() < HEADER_BYTES) {
                    reportCorrupt(at);
                    return null;
                }
            }
            int offset = (int) (at - blockAt);
            if (block.getInt(offset + HEADER_CRC_AT) == headerCrc(block, offset, at)) {
                return new Entry(block, blockAt, at);
            }
            if (at == position) {
                reportCorrupt(at);
            }
        }
        return null;
    }

    private void reportCorrupt(long position) {
        if (position > reportedCorrupt) {
            reportedCorrupt = position;
            LOG.error("corrupt timer skipped, its message is lost file=[{}] position=[{}]", file, position);
        }
    }

    /** The first entry from {@code head} on whose key is at least {@code key}. */
    @Nullable
    Entry seek(Entry head, TimerKey key) throws IOException {
        if (head.key.compareTo(key) >= 0) {
            return head;
        }
        if (layout.lastKey.compareTo(key) < 0) {
            return null;
        }
        long position = positionBefore(key);
        Entry entry = position > head.position ? entryAt(position) : head;
        while (entry != null && entry.key.compareTo(key) < 0) {
            entry = entry.next();
        }
        return entry;
    }

    private long positionBefore(TimerKey key) throws IOException {
        ByteBuffer entries = index();
        long position = 0;
        int low = 0;
        int high = entries.limit() / INDEX_ENTRY_BYTES - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int at = middle * INDEX_ENTRY_BYTES;
            if (new TimerKey(entries.getLong(at), entries.getLong(at + Long.BYTES)).compareTo(key) < 0) {
                position = entries.getLong(at + TimerKey.BYTES);
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return position;
    }

    /** Loaded on first use. A corrupt index counts as empty, which only slows lookups down. */
    private ByteBuffer index() throws IOException {
        ByteBuffer loaded = index;
        if (loaded == null) {
            loaded = readChecked(layout.dataEnd, layout.indexEntries * INDEX_ENTRY_BYTES);
            index = loaded;
        }
        return loaded;
    }

    /** Whether a key may start with a hash. The filter is loaded on first use, and a corrupt one excludes nothing. */
    boolean mayContain(long hash) throws IOException {
        HashFilter loaded = filter;
        if (loaded == null) {
            long start = layout.dataEnd + (long) layout.indexEntries * INDEX_ENTRY_BYTES + Integer.BYTES;
            loaded = new HashFilter(readChecked(start, (int) Math.max(0, channel.size() - start - Integer.BYTES)));
            filter = loaded;
        }
        return loaded.mayContain(hash);
    }

    /** Reads bytes that a CRC follows; none if they are corrupt. */
    private ByteBuffer readChecked(long position, int length) throws IOException {
        ByteBuffer bytes = read(position, length + Integer.BYTES);
        boolean isIntact =
                bytes.limit() == length + Integer.BYTES && bytes.getInt(length) == crc(bytes.slice(0, length));
        return bytes.limit(isIntact ? length : 0);
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        int count = 0;
        while (bytes.hasRemaining() && count >= 0) {
            count = channel.read(bytes, position + bytes.position());
        }
        return bytes.flip();
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    static int headerCrc(ByteBuffer bytes, int offset, long position) {
        return crc(bytes.slice(offset, HEADER_CRC_AT)) ^ Long.hashCode(position * 0x9E3779B97F4A7C15L);
    }

    void flush() throws IOException {
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** An entry, with the block that was read for it. */
    final class Entry implements TimerEntry {
        private final ByteBuffer block;
        private final long blockAt;
        private final long position;
        private final TimerKey key;
        private final int length;

        private Entry(ByteBuffer block, long blockAt, long position) {
            this.block = block;
            this.blockAt = blockAt;
            this.position = position;
            int offset = (int) (position - blockAt);
            key = new TimerKey(block.getLong(offset), block.getLong(offset + Long.BYTES));
            length = block.getInt(offset + TimerKey.BYTES);
        }

        long position() {
            return position;
        }

        @Override
        public TimerKey key() {
            return key;
        }

        @Override
        public boolean isTombstone() {
            return length == 0;
        }

        @Override
        public byte @Nullable [] payload() throws IOException {
            int offset = (int) (position - blockAt);
            int start = offset + HEADER_BYTES;
            ByteBuffer stored = length <= block.limit() - start
                    ? block.slice(start, length)
                    : read(position + HEADER_BYTES, length);
            byte[] bytes = new byte[stored.remaining()];
            stored.get(bytes);
            return crc(ByteBuffer.wrap(bytes)) == block.getInt(offset + PAYLOAD_CRC_AT) ? bytes : null;
        }

        @Override
        public @Nullable Entry next() throws IOException {
            return entryAt(position + HEADER_BYTES + length, block, blockAt);
        }
    }
}
