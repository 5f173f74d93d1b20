package io.pharos.store.queue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Some consecutive entries of a consume queue, read for one request. Not thread-safe; may be filled again. */
public final class Entries {
    /** The size that marks an entry without a message: Apache RocketMQ's filler. */
    public static final int HOLE = Integer.MAX_VALUE;

    /** Size of an entry. */
    public static final int BYTES = 20;

    private final ByteBuffer bytes;
    private final long maxRecordBytes;
    private long recordBytes;
    private long from;

    /** The queue offset after each entry's messages; null if each has one. */
    private long @Nullable [] ends;

    /** Allocates space for a number of entries. */
    public Entries(int maxEntries) {
        this(maxEntries, Long.MAX_VALUE);
    }

    /** The entries of a batch topic also end once their records have more than a number of bytes. */
    public Entries(int maxEntries, long maxRecordBytes) {
        this.maxRecordBytes = maxRecordBytes;
        bytes = ByteBuffer.allocate(maxEntries * BYTES);
        bytes.limit(0);
    }

    /** Clears the entries, and returns the buffer to fill with those from a queue offset on. */
    public ByteBuffer begin(long offset) {
        from = offset;
        ends = null;
        bytes.clear();
        return bytes;
    }

    /** Clears the entries, to {@link #add} those of a batch topic from a queue offset on. */
    void beginRanges(long offset) {
        begin(offset);
        ends = new long[1];
        recordBytes = 0;
    }

    void add(long physical, int size, long tagsCode, long end) {
        int i = bytes.position() / BYTES;
        long[] all = Objects.requireNonNull(ends);
        all = i < all.length ? all : Arrays.copyOf(all, 4 * i);
        all[i] = end;
        ends = all;
        recordBytes += size == HOLE ? 0 : size;
        bytes.putLong(physical).putInt(size).putLong(tagsCode);
    }

    /** How many more entries are wanted. */
    int remaining() {
        return recordBytes > maxRecordBytes ? 0 : bytes.remaining() / BYTES;
    }

    /** Ends the filling. */
    public void end() {
        bytes.flip();
    }

    public int count() {
        return bytes.limit() / BYTES;
    }

    /** Whether they belong to a batch topic. A tags code of 0 then says nothing about the tags of a batch. */
    public boolean isBatched() {
        return ends != null;
    }

    /** Queue offset of an entry's first message, by the entry's zero-based index. */
    public long offset(int i) {
        return i == 0 ? from : end(i - 1);
    }

    /** The queue offset after an entry's last message. */
    public long end(int i) {
        return ends == null ? from + i + 1 : ends[i];
    }

    /** Whether all messages of an entry have its tags code. */
    public boolean hasCommonCode(int i) {
        return ends == null || tagsCode(i) != 0;
    }

    /** The commit log offset of an entry's message. */
    public long physical(int i) {
        return bytes.getLong(i * BYTES);
    }

    public int size(int i) {
        return bytes.getInt(i * BYTES + Long.BYTES);
    }

    public long tagsCode(int i) {
        return bytes.getLong(i * BYTES + Long.BYTES + Integer.BYTES);
    }

    /**
     * Whether an entry is corrupt: neither a message nor a hole is written like that.
     *
     * @param logEnd the log offset after the last message
     */
    public boolean isLost(int i, long logEnd) {
        return size(i) <= 0 || (size(i) != HOLE && (physical(i) < 0 || physical(i) >= logEnd));
    }

    /** Whether there is no message at this offset, because it was lost to corruption or never existed. */
    public boolean isHole(int i) {
        int size = size(i);
        return size <= 0 || size == HOLE;
    }
}
