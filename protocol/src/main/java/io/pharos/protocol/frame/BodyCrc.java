package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** The body checksum, used both on the wire and in stored messages. */
public final class BodyCrc {
    private BodyCrc() {}

    /** CRC-32 without its sign bit, from position to limit, which are not moved; 0 for no bytes. */
    public static int of(ByteBuffer body) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        return (int) (crc.getValue() & Integer.MAX_VALUE);
    }
}
