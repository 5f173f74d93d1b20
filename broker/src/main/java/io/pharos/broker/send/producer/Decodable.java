package io.pharos.broker.send.producer;

import io.pharos.broker.core.message.SendChecks;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;

/**
 * Rejects messages that Apache RocketMQ's consumers cannot decode. Those consumers drop all later messages of the same
 * response, from any producer, and resume after them. Source: Apache RocketMQ's {@code MessageDecoder} and {@code
 * CompressionType}.
 */
final class Decodable {
    private static final int LZ4_FRAME = 0x04224D18;
    private static final int ZSTD_FRAME = 0x28B52FFD;
    private static final int ZLIB_METHOD = 8;
    private static final int ZLIB_CHECK = 31;

    private Decodable() {}

    static void check(int sysFlag, ByteBuffer body) {
        if ((sysFlag & SysFlag.INNER_BATCH) != 0) {
            throw SendChecks.illegal(
                    "its flag 0x80 marks an inner batch, which is valid only for a whole batch together with 0x40");
        }
        if (hasWrongCompressionFlag(sysFlag, body)) {
            throw SendChecks.illegal("its flags 0x" + Integer.toHexString(sysFlag)
                    + " mark the body as compressed, but it has no matching header");
        }
    }

    static boolean hasWrongCompressionFlag(int sysFlag, ByteBuffer body) {
        return (sysFlag & SysFlag.COMPRESSED) != 0 && !isCompressed((sysFlag & SysFlag.COMPRESSION) >> 8, body);
    }

    private static boolean isCompressed(int type, ByteBuffer body) {
        int first = body.remaining() < Integer.BYTES ? 0 : body.getInt(body.position());
        return switch (type) {
            case 0, 3 -> (first >>> 24 & 0xF) == ZLIB_METHOD && (first >>> 16) % ZLIB_CHECK == 0;
            case 1 -> first == LZ4_FRAME;
            case 2 -> first == ZSTD_FRAME;
            default -> false;
        };
    }
}
