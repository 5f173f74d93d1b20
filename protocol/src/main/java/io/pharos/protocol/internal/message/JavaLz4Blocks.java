package io.pharos.protocol.internal.message;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.lz4.Lz4JavaCompressor;
import io.airlift.compress.v3.lz4.Lz4JavaDecompressor;
import java.io.IOException;
import java.nio.ByteBuffer;

/** LZ4 blocks by aircompressor, which needs no native code. */
final class JavaLz4Blocks implements Lz4Blocks {
    @Override
    public int compress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt) {
        ByteBuffer in = onHeap(source, at, length);
        // A compressor has state, so threads cannot share one.
        return new Lz4JavaCompressor()
                .compress(
                        in.array(),
                        in.arrayOffset(),
                        length,
                        target.array(),
                        target.arrayOffset() + targetAt,
                        target.limit() - targetAt);
    }

    @Override
    public int decompress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt, int maxBytes)
            throws IOException {
        ByteBuffer in = onHeap(source, at, length);
        try {
            int written = new Lz4JavaDecompressor()
                    .decompress(
                            in.array(),
                            in.arrayOffset(),
                            length,
                            target.array(),
                            target.arrayOffset() + targetAt,
                            maxBytes);
            if (written < 0) {
                throw new IOException("an LZ4 block is too large");
            }
            return written;
        } catch (MalformedInputException corrupt) {
            throw new IOException("an LZ4 block is corrupt or too large", corrupt);
        }
    }

    private static ByteBuffer onHeap(ByteBuffer source, int at, int length) {
        return source.hasArray()
                ? source.slice(at, length)
                : ByteBuffer.allocate(length).put(0, source, at, length);
    }
}
