package io.pharos.store;

/** Where messages went that were stored together. Immutable. */
public final class Appended {
    private final long[] physicalOffsets;
    private final long queueOffset;
    private final long storeMillis;
    private final boolean durable;
    private final int bytes;

    Appended(long[] physicalOffsets, long queueOffset, long storeMillis, int bytes, boolean durable) {
        this.bytes = bytes;
        this.physicalOffsets = physicalOffsets;
        this.queueOffset = queueOffset;
        this.storeMillis = storeMillis;
        this.durable = durable;
    }

    /** Total size of the records in the commit log. */
    public int bytes() {
        return bytes;
    }

    /** Number of messages. */
    public int count() {
        return physicalOffsets.length;
    }

    /** Where a message is in the commit log, by its number from 0. */
    public long physicalOffset(int i) {
        return physicalOffsets[i];
    }

    /** Of the first in its queue; the others follow. */
    public long queueOffset() {
        return queueOffset;
    }

    /** When, milliseconds since 1970. */
    public long storeMillis() {
        return storeMillis;
    }

    /** False when they are in the log but were not on the disk in time. */
    public boolean durable() {
        return durable;
    }

    Appended notDurable() {
        return new Appended(physicalOffsets, queueOffset, storeMillis, bytes, false);
    }
}
