package io.pharos.store.internal.queue;

import java.nio.ByteBuffer;

/** Some consecutive entries of a consume queue, read for one request. Not thread-safe; may be filled again. */
public final class Entries {
    /** Size that says that there is no message: the original's filler. */
    public static final int HOLE = Integer.MAX_VALUE;

    /** Size of an entry. */
    public static final int BYTES = 20;

    private final ByteBuffer bytes;
    private long from;

    /** Room for a number of entries. */
    public Entries(int most) {
        bytes = ByteBuffer.allocate(most * BYTES);
        bytes.limit(0);
    }

    /** Begins anew at a queue offset; what is put follows. */
    public ByteBuffer begin(long offset) {
        from = offset;
        bytes.clear();
        return bytes;
    }

    /** Nothing more is put. */
    public void end() {
        bytes.flip();
    }

    public int count() {
        return bytes.limit() / BYTES;
    }

    /** Queue offset of an entry, by its number from 0. */
    public long offset(int i) {
        return from + i;
    }

    /** Where its message is in the log. */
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
     * Whether the disk has lost the entry: no message and no hole is written like that.
     *
     * @param logEnd offset of the log behind the last message
     */
    public boolean isLost(int i, long logEnd) {
        return size(i) <= 0 || (size(i) != HOLE && (physical(i) < 0 || physical(i) >= logEnd));
    }

    /** Whether there is no message at this offset: it was lost to damage, or never there. */
    public boolean isHole(int i) {
        int size = size(i);
        return size <= 0 || size == HOLE;
    }
}
