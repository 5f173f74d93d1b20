package io.pharos.store.internal.queue;

import java.nio.ByteBuffer;

/** Some consecutive entries of a consume queue, read for one request. Not thread-safe; may be filled again. */
public final class Entries {
    /** The size that marks an entry without a message: Apache RocketMQ's filler. */
    public static final int HOLE = Integer.MAX_VALUE;

    /** Size of an entry. */
    public static final int BYTES = 20;

    private final ByteBuffer bytes;
    private long from;

    /** Allocates space for a number of entries. */
    public Entries(int maxEntries) {
        bytes = ByteBuffer.allocate(maxEntries * BYTES);
        bytes.limit(0);
    }

    /** Clears the entries, and returns the buffer to fill with those from a queue offset on. */
    public ByteBuffer begin(long offset) {
        from = offset;
        bytes.clear();
        return bytes;
    }

    /** Ends the filling. */
    public void end() {
        bytes.flip();
    }

    public int count() {
        return bytes.limit() / BYTES;
    }

    /** Queue offset of an entry, by its zero-based index. */
    public long offset(int i) {
        return from + i;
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
