package io.pharos.protocol.internal.message;

import java.io.IOException;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/**
 * LZ4 blocks by the native code of lz4-java. Its {@code fastestInstance} is avoided: in older releases, that uses
 * {@code sun.misc.Unsafe} under any class loader but the system's, such as Spring Boot's.
 */
final class NativeLz4Blocks implements Lz4Blocks {
    private final LZ4Compressor compressor = LZ4Factory.nativeInstance().fastCompressor();
    private final LZ4SafeDecompressor decompressor = LZ4Factory.nativeInstance().safeDecompressor();

    @Override
    public int compress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt) {
        return compressor.compress(source, at, length, target, targetAt, target.limit() - targetAt);
    }

    @Override
    public int decompress(ByteBuffer source, int at, int length, ByteBuffer target, int targetAt, int maxBytes)
            throws IOException {
        try {
            return decompressor.decompress(source, at, length, target, targetAt, maxBytes);
        } catch (LZ4Exception corrupt) {
            throw new IOException("an LZ4 block is corrupt or too large", corrupt);
        }
    }
}
