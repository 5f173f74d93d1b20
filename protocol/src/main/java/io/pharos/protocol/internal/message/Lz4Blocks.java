package io.pharos.protocol.internal.message;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The LZ4 block format. Implementations are thread-safe, and move no buffer's position. Targets are heap buffers.
 *
 * <p>lz4-java is faster than {@link JavaLz4Blocks}, but is an optional dependency: it is published under two group ids,
 * and Gradle refuses a build that has both.
 */
interface Lz4Blocks {
    /** Returns the block's length. The target must have {@link #maxBlockBytes} from {@code targetAt}. */
    int compress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt);

    /** Returns the content's length. Throws if the block is corrupt, or has more than {@code maxBytes}. */
    int decompress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt, int maxBytes)
            throws IOException;

    static int maxBlockBytes(int contentBytes) {
        return contentBytes + contentBytes / 255 + 16;
    }

    static Lz4Blocks fastest() {
        try {
            return new NativeLz4Blocks();
        } catch (LinkageError | AssertionError unavailable) {
            // lz4-java is absent, or its native code does not load.
            return new JavaLz4Blocks();
        }
    }
}
