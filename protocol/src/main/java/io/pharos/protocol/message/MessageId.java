package io.pharos.protocol.message;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The id that a broker gives a message: where it is stored. Upper-case hexadecimal of the broker's address (4 or 16
 * bytes), its port (4) and the physical offset (8); 32 or 56 characters. Source: Apache RocketMQ's
 * {@code MessageDecoder.createMessageId}.
 *
 * @param host of the broker
 * @param physicalOffset in its commit log, 0 or more
 */
public record MessageId(Host host, long physicalOffset) {
    private static final char[] DIGITS = "0123456789ABCDEF".toCharArray();
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** The id as a string. */
    public String text() {
        return text(host, physicalOffset);
    }

    /** Formats an id without allocating a {@code MessageId}. */
    public static String text(Host host, long physicalOffset) {
        byte[] bytes = host.toBytes();
        char[] text = new char[(bytes.length + Long.BYTES) * 2];
        int at = 0;
        for (byte value : bytes) {
            text[at++] = DIGITS[value >> 4 & 0xF];
            text[at++] = DIGITS[value & 0xF];
        }
        for (int shift = 60; shift >= 0; shift -= 4) {
            text[at++] = DIGITS[(int) (physicalOffset >>> shift) & 0xF];
        }
        return new String(text);
    }

    /**
     * Parses an id.
     *
     * @throws IllegalArgumentException naming the text if it is not a valid id
     */
    public static MessageId parse(String text) {
        int bytes = text.length() / 2 - Long.BYTES;
        if (text.length() % 2 != 0 || (bytes != Host.V4_BYTES && bytes != Host.V6_BYTES)) {
            throw new IllegalArgumentException("[" + text + "] is no message id: it must have 32 or 56 characters");
        }
        ByteBuffer all;
        try {
            all = ByteBuffer.wrap(HEX.parseHex(text));
        } catch (IllegalArgumentException notHex) {
            throw new IllegalArgumentException("[" + text + "] is no message id: it must be hexadecimal", notHex);
        }
        byte[] host = new byte[bytes];
        all.get(host);
        return new MessageId(Host.ofBytes(host), all.getLong());
    }
}
