package io.pharos.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pharos.protocol.frame.MalformedFrame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into frames. A frame within one read is not copied. A frame that spans reads is copied once,
 * when its last byte arrives. Memory for a declared length is never allocated before the bytes arrive.
 *
 * <p>Confined to its connection's event loop. It takes ownership of the buffers that it receives.
 */
final class FrameAssembler {
    private static final int LENGTH_FIELD = 4;
    private static final int SMALL_PART = 512;
    private static final int COUNTED_FROM = 16 * 1024;

    private final ByteBufAllocator allocator;
    private final int frameLimit;
    private final ByteBudget budget;

    private @Nullable ArrayDeque<ByteBuf> stalled;
    private @Nullable List<ByteBuf> parts;
    private int arrived;
    private int expected;
    private long weight;
    private long reserved;

    FrameAssembler(ByteBufAllocator allocator, int frameLimit, ByteBudget budget) {
        this.allocator = allocator;
        this.frameLimit = frameLimit;
        this.budget = budget;
    }

    /** Receives frames one by one. */
    @FunctionalInterface
    interface Sink {

        /**
         * Receives a frame.
         *
         * @param owner holds the bytes; retain it to use them after the call
         * @param frame from the byte after the length field to the frame's end; reused for the next frame
         * @return whether to deliver the next frame now; if not, {@link #resume} continues
         */
        boolean frame(ByteBuf owner, ByteBuffer frame) throws MalformedFrame;
    }

    /** Adds received bytes, and delivers each complete frame. */
    void add(ByteBuf read, Sink sink) throws MalformedFrame {
        ByteBuf bytes = parts == null && isWasteful(read, read.readableBytes()) ? compact(read) : read;
        if (stalled != null) {
            stalled.add(bytes);
            count(bytes.capacity());
            return;
        }
        process(bytes, sink);
    }

    /** Resumes after the sink has paused delivery. */
    void resume(Sink sink) throws MalformedFrame {
        ArrayDeque<ByteBuf> waiting = stalled;
        stalled = null;
        uncount();
        while (waiting != null && !waiting.isEmpty()) {
            ByteBuf next = waiting.remove();
            try {
                process(next, sink);
            } catch (MalformedFrame malformed) {
                waiting.forEach(ByteBuf::release);
                throw malformed;
            }
            if (stalled != null) {
                stalled.addAll(waiting);
                count(waiting.stream().mapToLong(ByteBuf::capacity).sum());
                return;
            }
        }
    }

    /**
     * Bytes that the current frame still lacks; 0 if there is none, or too little of it to count against the budget.
     */
    int missingBytes() {
        return parts != null && reserved > 0 ? Math.max(0, expected - arrived) : 0;
    }

    /** Whether bytes wait for {@link #resume}. */
    boolean holdsBytes() {
        return stalled != null && !stalled.isEmpty();
    }

    /** Releases all buffered bytes. */
    void release() {
        if (stalled != null) {
            stalled.forEach(ByteBuf::release);
            stalled = null;
        }
        dropParts();
    }

    private void process(ByteBuf bytes, Sink sink) throws MalformedFrame {
        boolean kept = false;
        try {
            boolean more = true;
            if (parts != null) {
                if (!completes(bytes)) {
                    kept = append(bytes);
                    return;
                }
                more = deliverJoined(bytes, sink);
            }
            if (more && holdsFrame(bytes)) {
                more = deliverFrames(bytes, sink);
            }
            if (more) {
                kept = append(bytes);
            } else {
                stalled = new ArrayDeque<>(4);
                if (bytes.isReadable()) {
                    stalled.add(bytes);
                    kept = true;
                    count(bytes.capacity());
                }
            }
        } finally {
            if (!kept) {
                bytes.release();
            }
        }
    }

    private boolean holdsFrame(ByteBuf bytes) throws MalformedFrame {
        return bytes.readableBytes() >= LENGTH_FIELD
                && bytes.readableBytes() >= sizeOf(bytes.getInt(bytes.readerIndex()));
    }

    private boolean deliverFrames(ByteBuf bytes, Sink sink) throws MalformedFrame {
        int start = bytes.readerIndex();
        ByteBuffer view = bytes.nioBuffer(start, bytes.readableBytes());
        int offset = 0;
        boolean more = true;
        while (more && holdsFrame(bytes)) {
            int size = sizeOf(bytes.getInt(start + offset));
            view.limit(offset + size).position(offset + LENGTH_FIELD);
            offset += size;
            bytes.readerIndex(start + offset);
            more = sink.frame(bytes, view);
            view.clear();
        }
        return more;
    }

    /** Whether the bytes complete the frame in {@link #parts}. Reads the frame's size once it is available. */
    private boolean completes(ByteBuf bytes) throws MalformedFrame {
        while (arrived < LENGTH_FIELD && bytes.isReadable()) {
            tail().writeByte(bytes.readByte());
            arrived++;
        }
        if (arrived < LENGTH_FIELD) {
            return false;
        }
        if (expected == 0) {
            ByteBuf first = tail();
            expected = sizeOf(first.getInt(first.readerIndex()));
        }
        return arrived + bytes.readableBytes() >= expected;
    }

    private boolean deliverJoined(ByteBuf bytes, Sink sink) throws MalformedFrame {
        List<ByteBuf> collected = held();
        int missing = expected - arrived;
        ByteBuf joined;
        if (collected.size() == 1 && collected.get(0).writableBytes() >= missing) {
            joined = collected.get(0).retain();
        } else {
            joined = allocator.buffer(expected);
            for (ByteBuf part : collected) {
                joined.writeBytes(part, part.readerIndex(), part.readableBytes());
            }
        }
        try {
            joined.writeBytes(bytes, missing);
            int size = expected;
            dropParts();
            return sink.frame(joined, joined.nioBuffer(joined.readerIndex() + LENGTH_FIELD, size - LENGTH_FIELD));
        } finally {
            joined.release();
        }
    }

    /** Keeps the start or middle of a frame; true when the buffer itself was kept. */
    private boolean append(ByteBuf bytes) throws MalformedFrame {
        int size = bytes.readableBytes();
        if (size == 0) {
            return false;
        }
        if (parts == null) {
            parts = new ArrayList<>(4);
            if (size >= LENGTH_FIELD) {
                expected = sizeOf(bytes.getInt(bytes.readerIndex()));
            }
        } else if (!parts.isEmpty() && tail().writableBytes() >= size) {
            tail().writeBytes(bytes);
            arrived += size;
            return false;
        }
        arrived += size;
        boolean wasteful = size < LENGTH_FIELD || isWasteful(bytes, size);
        int capacity = wasteful ? Math.max(size, SMALL_PART) : bytes.capacity();
        count(capacity);
        held().add(wasteful ? allocator.buffer(capacity).writeBytes(bytes) : bytes);
        return !wasteful;
    }

    /**
     * Counts buffered bytes against the shared budget, once they exceed what nearly every connection holds at times.
     * The threshold applies to the sum, because a frame may arrive in many small parts.
     */
    private void count(long capacity) throws MalformedFrame {
        weight += capacity;
        if (weight >= COUNTED_FROM) {
            if (!budget.reserve(weight - reserved)) {
                throw new MalformedFrame(
                        "the memory for frames that have not arrived in full, or have to wait, is used up");
            }
            reserved = weight;
        }
    }

    /**
     * Whether a buffer is many times larger than its content, which matters because a waiting request retains all of
     * it. This is rare for whole reads, because buffer sizes adapt to the reads.
     */
    private static boolean isWasteful(ByteBuf bytes, int size) {
        return bytes.capacity() > 4 * Math.max(size, SMALL_PART);
    }

    private ByteBuf compact(ByteBuf bytes) {
        try {
            return allocator.buffer(Math.max(bytes.readableBytes(), SMALL_PART)).writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private int sizeOf(int total) throws MalformedFrame {
        if (total < LENGTH_FIELD || total > frameLimit - LENGTH_FIELD) {
            throw new MalformedFrame("length field is " + total + "; it must be from 4 to " + (frameLimit - 4));
        }
        return total + LENGTH_FIELD;
    }

    private List<ByteBuf> held() {
        if (parts == null) {
            throw new IllegalStateException("no part of a frame is held");
        }
        return parts;
    }

    private ByteBuf tail() {
        List<ByteBuf> collected = held();
        return collected.getLast();
    }

    private void dropParts() {
        if (parts != null) {
            parts.forEach(ByteBuf::release);
            parts = null;
        }
        arrived = 0;
        expected = 0;
        uncount();
    }

    private void uncount() {
        weight = 0;
        if (reserved > 0) {
            budget.release(reserved);
            reserved = 0;
        }
    }
}
