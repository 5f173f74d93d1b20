package io.pharos.protocol.internal.message;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.pharos.protocol.message.SysFlag;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Compresses and decompresses bodies, selected by the system flag of the message. */
public final class BodyCodec {
    public static final int LZ4 = SysFlag.COMPRESSED | 0x100;
    public static final int ZSTD = SysFlag.COMPRESSED | 0x200;
    public static final int ZLIB = SysFlag.COMPRESSED | 0x300;

    /** Keeps a small corrupt body from filling the heap. */
    static final int MAX_INFLATED_BYTES = 32 << 20;

    private BodyCodec() {}

    public static byte[] compress(int sysFlag, byte[] body) {
        if (sysFlag == LZ4) {
            return copyOf(Lz4Frames.compress(ByteBuffer.wrap(body)));
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(body.length / 2);
        try (OutputStream out = compressor(sysFlag, compressed)) {
            out.write(body);
        } catch (IOException failure) {
            throw new UncheckedIOException("compression failed", failure);
        }
        return compressed.toByteArray();
    }

    /** Compresses the body of a batch. The buffer's position does not move. */
    public static ByteBuffer compress(int sysFlag, ByteBuffer body) {
        return sysFlag == LZ4 ? Lz4Frames.compress(body) : ByteBuffer.wrap(compress(sysFlag, copyOf(body)));
    }

    /**
     * Decompresses the body of a batch. Throws if it is corrupt, or has more than {@code maxBytes}.
     *
     * @param expectedBytes only makes it faster; negative if it is unknown
     */
    public static ByteBuffer inflate(int sysFlag, ByteBuffer stored, int expectedBytes, int maxBytes)
            throws IOException {
        if ((sysFlag & InnerBatch.BODY_FLAGS) == LZ4 && expectedBytes >= 0 && expectedBytes <= maxBytes) {
            ByteBuffer body = ByteBuffer.allocate(expectedBytes);
            if (Lz4Frames.tryInflate(stored, body)) {
                return body;
            }
        }
        return ByteBuffer.wrap(decompress(sysFlag, copyOf(stored), maxBytes));
    }

    private static byte[] copyOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    public static byte[] decompress(int sysFlag, byte[] stored) throws IOException {
        return decompress(sysFlag, stored, MAX_INFLATED_BYTES);
    }

    /** Throws if the body is corrupt, or has more than {@code maxBytes}. */
    public static byte[] decompress(int sysFlag, byte[] stored, int maxBytes) throws IOException {
        if ((sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION)) == LZ4) {
            return Lz4Frames.decompress(stored, maxBytes);
        }
        try (InputStream in = decompressor(sysFlag, new ByteArrayInputStream(stored))) {
            byte[] body = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw new IOException("it inflates to more than " + maxBytes + " bytes");
            }
            return body;
        } catch (RuntimeException corrupt) {
            throw new IOException(corrupt.getMessage(), corrupt);
        }
    }

    private static OutputStream compressor(int sysFlag, OutputStream out) throws IOException {
        return switch (sysFlag) {
            case ZSTD -> new ZstdOutputStream(out);
            default -> new DeflaterOutputStream(out);
        };
    }

    private static InputStream decompressor(int sysFlag, InputStream in) throws IOException {
        return switch (sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION)) {
            case ZSTD -> new ZstdInputStream(in);
            case ZLIB, SysFlag.COMPRESSED -> new InflaterInputStream(in);
            default -> throw new IOException("unknown compression type in flags 0x" + Integer.toHexString(sysFlag));
        };
    }
}
