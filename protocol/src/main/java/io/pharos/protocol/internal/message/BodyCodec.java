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

    /** The upper bound of a broker's {@code maxMessageSize}, so a reader accepts whatever a broker has accepted. */
    public static final int MAX_INFLATED_BYTES = 1 << 28;

    /** The limit if the size is not stated. It keeps a small body from filling the heap. */
    static final int MAX_UNSTATED_BYTES = (int)
            Math.min(MAX_INFLATED_BYTES, Math.max(32 << 20, Runtime.getRuntime().maxMemory() / 8));

    private BodyCodec() {}

    public static byte[] compress(int sysFlag, byte[] body) {
        if (sysFlag == LZ4) {
            return copyOf(Lz4Frames.compress(ByteBuffer.wrap(body)));
        }
        loadLibrary(sysFlag);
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
     * @param expectedBytes saves time and memory if it is right; negative if it is unknown
     */
    public static ByteBuffer inflate(int sysFlag, ByteBuffer stored, int expectedBytes, int maxBytes)
            throws IOException {
        int limit = Math.min(maxBytes, MAX_UNSTATED_BYTES);
        if (expectedBytes >= 0 && expectedBytes <= maxBytes) {
            ByteBuffer body = ByteBuffer.allocate(expectedBytes);
            boolean isLz4 = (sysFlag & InnerBatch.BODY_FLAGS) == LZ4;
            if (isLz4 ? Lz4Frames.tryInflate(stored, body) : tryFill(sysFlag, stored, body.array())) {
                return body;
            }
            limit = Math.max(limit, expectedBytes);
        }
        return ByteBuffer.wrap(decompress(sysFlag, copyOf(stored), limit));
    }

    /** Returns false unless the content has exactly the target's size. */
    private static boolean tryFill(int sysFlag, ByteBuffer stored, byte[] target) throws IOException {
        loadLibrary(sysFlag);
        try (InputStream in = decompressor(sysFlag, new ByteArrayInputStream(copyOf(stored)))) {
            return in.readNBytes(target, 0, target.length) == target.length && in.read() < 0;
        } catch (RuntimeException corrupt) {
            throw new IOException(corrupt.getMessage(), corrupt);
        }
    }

    private static byte[] copyOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    public static byte[] decompress(int sysFlag, byte[] stored) throws IOException {
        return decompress(sysFlag, stored, MAX_UNSTATED_BYTES);
    }

    /** Throws if the body is corrupt, or has more than {@code maxBytes}. */
    public static byte[] decompress(int sysFlag, byte[] stored, int maxBytes) throws IOException {
        if ((sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION)) == LZ4) {
            return Lz4Frames.decompress(stored, maxBytes);
        }
        loadLibrary(sysFlag);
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

    /** A missing library is no {@link IOException}, because callers skip a body that is corrupt. */
    private static void loadLibrary(int sysFlag) {
        if ((sysFlag & InnerBatch.BODY_FLAGS) == ZSTD) {
            ZstdLibrary.load();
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
