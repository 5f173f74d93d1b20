package io.pharos.store.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Buffers consecutive records of one segment for a single write. Guarded by the writer's lock until the group commit
 * takes it, and then confined to that thread until it is returned.
 */
public final class WriteBuffer {
    private final ByteBuffer bytes;
    private Segment segment;
    private long from;
    private long end;

    public WriteBuffer(int capacity, Segment segment, long from) {
        this.bytes = ByteBuffer.allocateDirect(capacity);
        this.segment = segment;
        this.from = from;
        this.end = from;
    }

    /** Resets the buffer for another position. */
    public WriteBuffer restart(Segment other, long offset) {
        segment = other;
        from = offset;
        end = offset;
        return this;
    }

    public boolean hasCapacityFor(Segment other, long offset, int size) {
        return segment == other && end == offset && offset + size - from <= bytes.capacity();
    }

    /** The buffer into which records are encoded, at {@link #index}. */
    public ByteBuffer bytes() {
        return bytes;
    }

    public int index(long offset) {
        return (int) (offset - from);
    }

    /** Adds the bytes that were encoded after the last record. */
    public void add(int size) {
        end += size;
    }

    public Segment segment() {
        return segment;
    }

    public int capacity() {
        return bytes.capacity();
    }

    /** Writes all bytes, or leaves none of them in the log. */
    public void append() throws IOException {
        segment.append(bytes.slice(0, (int) (end - from)), segment.index(from));
    }

    /** Writes all bytes to the page cache. They are on disk after {@link Segment#sync()}. */
    public void write() throws IOException {
        segment.write(bytes.slice(0, (int) (end - from)), segment.index(from));
    }
}
