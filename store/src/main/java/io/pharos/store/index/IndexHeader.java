package io.pharos.store.index;

import java.nio.ByteBuffer;

/**
 * The header of an index file. Immutable.
 *
 * @param beginMillis store time of its first message
 * @param endMillis store time of its last message
 * @param begin offset of its first message in the log
 * @param end offset of its last message in the log
 * @param usedSlots number of slots with at least one entry
 * @param next number of the next entry; the first is 1
 */
public record IndexHeader(long beginMillis, long endMillis, long begin, long end, int usedSlots, int next) {
    public static final int BYTES = 40;

    public static IndexHeader read(ByteBuffer file) {
        int next = file.getInt(36);
        return new IndexHeader(
                file.getLong(0),
                file.getLong(8),
                file.getLong(16),
                file.getLong(24),
                file.getInt(32),
                Math.max(1, next));
    }

    public ByteBuffer toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(beginMillis)
                .putLong(endMillis)
                .putLong(begin)
                .putLong(end)
                .putInt(usedSlots)
                .putInt(next)
                .flip();
    }

    public boolean isEmpty() {
        return next == 1;
    }

    /** Returns the header with the given message as the last indexed one. */
    IndexHeader upTo(long offset, long millis, int slots, int nextNumber) {
        return new IndexHeader(beginMillis, millis, begin, offset, slots, nextNumber);
    }
}
