package io.pharos.store.tier;

import com.github.luben.zstd.Zstd;
import io.pharos.protocol.internal.message.ZstdLibrary;

/** Zstandard frames that state their content's size. */
public final class ZstdFrames {
    private static final int LEVEL = 3;

    private ZstdFrames() {}

    public static byte[] compress(byte[] bytes) {
        ZstdLibrary.load();
        return Zstd.compress(bytes, LEVEL);
    }

    /** A frame for bytes that are compressed already, at the lowest cost. */
    static byte[] frame(byte[] bytes) {
        ZstdLibrary.load();
        return Zstd.compress(bytes, Zstd.minCompressionLevel());
    }

    /** The frame must have passed a checksum, because it decides how much is allocated. */
    public static byte[] expand(byte[] frame) {
        ZstdLibrary.load();
        return Zstd.decompress(frame, Math.toIntExact(Zstd.getFrameContentSize(frame)));
    }
}
