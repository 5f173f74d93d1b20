package io.pharos.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A prepared request frame with a JSON header, as Apache RocketMQ sends it. The opaque always has nine digits, so that
 * it can be patched in place.
 */
public final class Frame {
    /** The smallest opaque; every opaque up to 999,999,999 has the same width. */
    public static final int FIRST_OPAQUE = 100_000_000;

    private static final String OPAQUE = "\"opaque\":";

    private final byte[] bytes;
    private final int opaqueAt;

    private Frame(byte[] bytes, int opaqueAt) {
        this.bytes = bytes;
        this.opaqueAt = opaqueAt;
    }

    /** The whole frame. Only its creator may modify it, and only between uses. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the position of a text, which must be present. */
    public int indexOf(String text, int from) {
        byte[] wanted = text.getBytes(StandardCharsets.ISO_8859_1);
        for (int at = from; at + wanted.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
                return at;
            }
        }
        throw new IllegalArgumentException("the frame has no " + text);
    }

    /** Where the nine digits of the opaque begin. */
    int opaqueAt() {
        return opaqueAt;
    }

    /**
     * Builds a frame.
     *
     * @param extFields inner text of the extFields object
     */
    public static Frame of(int code, String extFields, byte[] body) {
        byte[] header = ("{\"code\":" + code + ",\"extFields\":{" + extFields + "},\"flag\":0"
                        + ",\"language\":\"JAVA\"," + OPAQUE + FIRST_OPAQUE
                        + ",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}")
                .getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(8 + header.length + body.length);
        frame.putInt(4 + header.length + body.length)
                .putInt(header.length)
                .put(header)
                .put(body);
        int opaqueAt = 8 + new String(header, StandardCharsets.ISO_8859_1).indexOf(OPAQUE) + OPAQUE.length();
        return new Frame(frame.array(), opaqueAt);
    }

    /** Writes a number of fixed width into text. */
    public static void putDigits(byte[] text, int at, int width, long number) {
        long rest = number;
        for (int i = at + width - 1; i >= at; i--) {
            text[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }
}
