package io.pharos.protocol.internal.message;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads the LZ4 frames of any producer, and verifies their checksums. Like Apache RocketMQ's clients, it refuses blocks
 * that depend on each other or on a dictionary. Source: the LZ4 frame format description.
 */
final class Lz4FrameReader {
    private static final int MAGIC = 0x184D2204;
    private static final int SKIPPABLE_MAGIC = 0x184D2A50;

    /** Version 1 with independent blocks. */
    private static final int REQUIRED_FLAGS = 0x60;

    private static final int BLOCK_CHECKSUMS = 0x10;
    private static final int CONTENT_SIZE = 0x08;
    private static final int CONTENT_CHECKSUM = 0x04;

    /** One byte of a block stands for at most this many of its content. */
    private static final int MAX_RATIO = 255;

    private static final int PRIME_1 = 0x9E3779B1;
    private static final int PRIME_2 = 0x85EBCA77;
    private static final int PRIME_3 = 0xC2B2AE3D;
    private static final int PRIME_4 = 0x27D4EB2F;
    private static final int PRIME_5 = 0x165667B1;

    private final Lz4Blocks blocks;
    private final ByteBuffer in;
    private final int maxBytes;
    private final Content content = new Content();
    private ByteBuffer scratch = ByteBuffer.allocate(0);

    private static final class Content extends ByteArrayOutputStream {
        synchronized ByteBuffer from(int at) {
            return ByteBuffer.wrap(buf, at, count - at);
        }
    }

    private Lz4FrameReader(Lz4Blocks blocks, byte[] stored, int maxBytes) {
        this.blocks = blocks;
        this.maxBytes = maxBytes;
        in = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Throws if a frame is corrupt, or all together have more than {@code maxBytes}. */
    static byte[] read(Lz4Blocks blocks, byte[] stored, int maxBytes) throws IOException {
        Lz4FrameReader reader = new Lz4FrameReader(blocks, stored, maxBytes);
        try {
            do {
                reader.readFrame();
            } while (reader.in.hasRemaining());
        } catch (BufferUnderflowException truncated) {
            throw new IOException("the LZ4 frame is truncated", truncated);
        }
        return reader.content.toByteArray();
    }

    private void readFrame() throws IOException {
        int magic = in.getInt();
        if ((magic & ~0xF) == SKIPPABLE_MAGIC) {
            ByteBuffer unused = take(in.getInt());
            return;
        }
        require(magic == MAGIC, "magic number");
        int optionsAt = in.position();
        int flags = in.get() & 0xFF;
        int sizeCode = in.get() & 0xFF;
        require((flags & ~(BLOCK_CHECKSUMS | CONTENT_SIZE | CONTENT_CHECKSUM)) == REQUIRED_FLAGS, "option");
        require((sizeCode & ~0x30) == 0x40, "block size");
        long size = (flags & CONTENT_SIZE) == 0 ? 0 : in.getLong();
        int optionsHash = xxHash32(in.slice(optionsAt, in.position() - optionsAt));
        require(in.get() == (byte) (optionsHash >> Byte.SIZE), "header checksum");
        int maxBlockBytes = 1 << (8 + 2 * (sizeCode >> 4));
        int start = content.size();
        for (int word = in.getInt(); (word & Integer.MAX_VALUE) != 0; word = in.getInt()) {
            ByteBuffer block = take(word & Integer.MAX_VALUE);
            require(block.limit() <= maxBlockBytes, "block length");
            require((flags & BLOCK_CHECKSUMS) == 0 || in.getInt() == xxHash32(block), "block checksum");
            append(word < 0 ? block : decompress(block, maxBlockBytes));
        }
        require((flags & CONTENT_CHECKSUM) == 0 || in.getInt() == xxHash32(content.from(start)), "content checksum");
        require((flags & CONTENT_SIZE) == 0 || size == content.size() - start, "content size");
    }

    private ByteBuffer take(int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + length);
        return in.slice(in.position() - length, length);
    }

    private ByteBuffer decompress(ByteBuffer block, int maxBlockBytes) throws IOException {
        int capacity = Math.min(maxBlockBytes, block.limit() * MAX_RATIO);
        if (scratch.capacity() < capacity) {
            scratch = ByteBuffer.allocate(capacity);
        }
        return scratch.slice(0, blocks.decompress(block, 0, block.limit(), scratch, 0, capacity));
    }

    private void append(ByteBuffer bytes) throws IOException {
        if (bytes.limit() > maxBytes - content.size()) {
            throw new IOException("it inflates to more than " + maxBytes + " bytes");
        }
        content.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
    }

    private static void require(boolean valid, String field) throws IOException {
        if (!valid) {
            throw new IOException("the LZ4 frame has an invalid or unsupported " + field);
        }
    }

    /** With seed 0. Source: the xxHash specification. */
    private static int xxHash32(ByteBuffer buffer) {
        ByteBuffer bytes = buffer.slice().order(ByteOrder.LITTLE_ENDIAN);
        int hash = PRIME_5;
        if (bytes.remaining() >= 4 * Integer.BYTES) {
            int[] lanes = {(int) ((long) PRIME_1 + PRIME_2), PRIME_2, 0, -PRIME_1};
            while (bytes.remaining() >= 4 * Integer.BYTES) {
                for (int i = 0; i < lanes.length; i++) {
                    lanes[i] = Integer.rotateLeft(lanes[i] + bytes.getInt() * PRIME_2, 13) * PRIME_1;
                }
            }
            hash = Integer.rotateLeft(lanes[0], 1)
                    + Integer.rotateLeft(lanes[1], 7)
                    + Integer.rotateLeft(lanes[2], 12)
                    + Integer.rotateLeft(lanes[3], 18);
        }
        hash += bytes.limit();
        while (bytes.remaining() >= Integer.BYTES) {
            hash = Integer.rotateLeft(hash + bytes.getInt() * PRIME_3, 17) * PRIME_4;
        }
        while (bytes.hasRemaining()) {
            hash = Integer.rotateLeft(hash + (bytes.get() & 0xFF) * PRIME_5, 11) * PRIME_1;
        }
        hash = (hash ^ (hash >>> 15)) * PRIME_2;
        hash = (hash ^ (hash >>> 13)) * PRIME_3;
        return hash ^ (hash >>> 16);
    }
}
