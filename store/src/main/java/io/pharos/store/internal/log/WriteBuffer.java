package io.pharos.store.internal.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Records on their way to the disk: consecutive bytes of one segment, written in one go. Guarded by the writer's lock until
 * the group commit takes it, and then that thread's alone until it is given back.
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

    /** Begins anew elsewhere. */
    public WriteBuffer restart(Segment other, long offset) {
        segment = other;
        from = offset;
        end = offset;
        return this;
    }

    public boolean hasCapacityFor(Segment other, long offset, int size) {
        return segment == other && end == offset && offset + size - from <= bytes.capacity();
    }

    /** To be written at {@link #index}. */
    public ByteBuffer bytes() {
        return bytes;
    }

    public int index(long offset) {
        return (int) (offset - from);
    }

    /** Takes what was written behind the last record as more of them. */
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

    /** Hands all bytes to the system; they are on the disk after {@link Segment#sync()}. */
    public void write() throws IOException {
        segment.write(bytes.slice(0, (int) (end - from)), segment.index(from));
    }
}
