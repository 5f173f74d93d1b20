package io.pharos.protocol.message;

import io.pharos.protocol.frame.BodyCrc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a batch: for each message {@code totalSize 4 | magic 4 | crc 4 | flag 4 | bodyLength 4, body | propertiesLength
 * 2, properties}. The magic is zero as sent and is not looked at; so is the checksum of the original's clients, which is that of
 * the body where it is not. Source: the original's {@code
 * MessageDecoder.encodeMessage} and {@code MessageExtEncoder}.
 */
public final class BatchBody {
    private static final int FIXED = 22;
    private static final int CRC_AT = 8;
    private static final int FLAG_AT = 12;
    private static final int BODY_LENGTH_AT = 16;
    private static final int BODY_AT = 20;

    /**
     * Messages that a batch may have. On the heap each takes some 400 bytes beside its content, so that more of the shortest
     * would take up many times the batch; with the key that clients of the original give each, no more fit into the usual
     * 4 MiB.
     */
    private static final int MOST = 65_536;

    private BatchBody() {}

    /**
     * One message of a batch.
     *
     * @param flag the user's
     * @param properties see {@link MessageProperties}
     * @param body a view of the batch
     */
    public record Part(int flag, String properties, ByteBuffer body) {}

    /**
     * Takes a batch apart.
     *
     * @param batch from position to limit, which are not moved
     * @throws IllegalArgumentException saying which message's lengths or checksum don't agree; nothing was taken then
     */
    public static List<Part> parts(ByteBuffer batch) {
        List<Part> parts = new ArrayList<>();
        int at = batch.position();
        int end = batch.limit();
        while (at < end) {
            if (parts.size() == MOST) {
                throw wrong(parts, "a batch has " + MOST + " messages at most; send several");
            }
            int size = end - at < FIXED ? -1 : batch.getInt(at);
            if (size < FIXED || size > end - at) {
                throw wrong(parts, "its size is " + size + " of " + (end - at) + " bytes");
            }
            int bodyLength = batch.getInt(at + BODY_LENGTH_AT);
            if (bodyLength < 0 || bodyLength > size - FIXED) {
                throw wrong(parts, "its body has " + bodyLength + " of " + size + " bytes");
            }
            int propertiesLength = Short.toUnsignedInt(batch.getShort(at + BODY_AT + bodyLength));
            if (propertiesLength > MessageProperties.MAX_BYTES) {
                throw wrong(
                        parts,
                        "its properties have " + propertiesLength + " bytes; " + MessageProperties.MAX_BYTES + " fit");
            }
            if (FIXED + bodyLength + propertiesLength != size) {
                throw wrong(parts, "its properties have " + propertiesLength + " bytes, which leaves a rest");
            }
            ByteBuffer body = batch.slice(at + BODY_AT, bodyLength);
            int sent = batch.getInt(at + CRC_AT);
            // Some leave the sign bit in.
            if (sent != 0 && (sent & Integer.MAX_VALUE) != BodyCrc.of(body)) {
                throw wrong(parts, "its body does not match its checksum");
            }
            byte[] properties = new byte[propertiesLength];
            batch.get(at + FIXED + bodyLength, properties);
            parts.add(new Part(batch.getInt(at + FLAG_AT), new String(properties, StandardCharsets.UTF_8), body));
            at += size;
        }
        return parts;
    }

    private static IllegalArgumentException wrong(List<Part> before, String why) {
        return new IllegalArgumentException("message " + (before.size() + 1) + " of the batch: " + why);
    }
}
