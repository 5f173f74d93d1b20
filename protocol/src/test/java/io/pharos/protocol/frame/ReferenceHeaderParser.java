package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Decodes headers with the full JSON parser, as the reference for the fast path. */
final class ReferenceHeaderParser {
    private ReferenceHeaderParser() {}

    /** Fails unless the library reads the header of a frame, given without its length field, as this command. */
    static void assertSame(Command command, byte[] frame) {
        int length = ByteBuffer.wrap(frame).getInt() & 0xFF_FF_FF;
        try {
            Command same = JsonHeader.decode(Arrays.copyOfRange(frame, 4, 4 + length), command.body());
            if (!same.equals(command)) {
                throw new AssertionError("read differently: " + command + " and " + same);
            }
        } catch (MalformedFrame wrong) {
            throw new AssertionError("not read by the library: " + command, wrong);
        }
    }
}
