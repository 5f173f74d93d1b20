package io.pharos.protocol.internal.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * LZ4 frames from buffer to buffer. Streams would copy each byte twice more and allocate whole blocks, which costs more
 * than the compression of a small batch.
 */
final class Lz4Frames {
    /** The magic number, independent blocks of up to 256 KiB without checksums, and the checksum of these options. */
    private static final byte[] HEADER = {0x04, 0x22, 0x4D, 0x18, 0x60, 0x50, (byte) 0xFB};

    private static final int BLOCK_BYTES = 256 << 10;
    private static final int UNCOMPRESSED = Integer.MIN_VALUE;
    private static final Lz4Blocks BLOCKS = Lz4Blocks.fastest();

    private Lz4Frames() {}

    static ByteBuffer compress(ByteBuffer content) {
        int blocks = content.remaining() / BLOCK_BYTES + 1;
        int maxBlock = Lz4Blocks.maxBlockBytes(Math.min(BLOCK_BYTES, content.remaining()));
        int capacity = HEADER.length + content.remaining() + (blocks + 1) * Integer.BYTES + maxBlock / 128 + 32;
        ByteBuffer frame =
                ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(HEADER);
        for (int at = content.position(); at < content.limit(); at += BLOCK_BYTES) {
            int length = Math.min(BLOCK_BYTES, content.limit() - at);
            int blockAt = frame.position() + Integer.BYTES;
            int stored = BLOCKS.compress(content, at, length, frame, blockAt);
            if (stored < length) {
                frame.putInt(stored).position(blockAt + stored);
            } else {
                frame.putInt(length | UNCOMPRESSED).put(content.slice(at, length));
            }
        }
        return frame.putInt(0).flip().order(ByteOrder.BIG_ENDIAN);
    }

    /** Reads frames with any options. Throws if they are corrupt, or have more than {@code maxBytes}. */
    static byte[] decompress(byte[] stored, int maxBytes) throws IOException {
        return Lz4FrameReader.read(BLOCKS, stored, maxBytes);
    }

    /** Fills the target. Returns false unless the frame has the options of {@link #compress} and exactly that size. */
    static boolean tryInflate(ByteBuffer stored, ByteBuffer target) {
        ByteBuffer frame = stored.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (frame.limit() < HEADER.length || !frame.slice(0, HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
            return false;
        }
        int at = HEADER.length;
        int filled = 0;
        while (frame.limit() - at > Integer.BYTES) {
            int word = frame.getInt(at);
            int length = word & ~UNCOMPRESSED;
            int room = Math.min(BLOCK_BYTES, target.limit() - filled);
            at += Integer.BYTES;
            if (length == 0 || length > Math.min(BLOCK_BYTES, frame.limit() - at) || (word < 0 && length > room)) {
                return false;
            }
            if (word < 0) {
                target.put(filled, frame, at, length);
                filled += length;
            } else {
                try {
                    filled += BLOCKS.decompress(frame, at, length, target, filled, room);
                } catch (IOException corrupt) {
                    return false;
                }
            }
            at += length;
        }
        return frame.limit() - at == Integer.BYTES && frame.getInt(at) == 0 && filled == target.limit();
    }
}
