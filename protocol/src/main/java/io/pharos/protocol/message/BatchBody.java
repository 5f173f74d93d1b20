package io.pharos.protocol.message;

import io.pharos.protocol.frame.BodyCrc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a batch: for each message {@code totalSize 4 | magic 4 | crc 4 | flag 4 | bodyLength 4, body |
 * propertiesLength 2, properties}. The magic is sent as zero and is ignored. Apache RocketMQ's clients also send zero
 * as the checksum; any other value must be the checksum of the body. Source: Apache RocketMQ's
 * {@code MessageDecoder.encodeMessage} and {@code MessageExtEncoder}.
 */
public final class BatchBody {
    private static final int FIXED = 22;
    private static final int CRC_AT = 8;
    private static final int FLAG_AT = 12;
    private static final int BODY_LENGTH_AT = 16;
    private static final int BODY_AT = 20;

    /**
     * The maximum number of messages in a batch. Each uses about 400 bytes of heap besides its content, so more tiny
     * messages would need many times the batch size. With the unique key that Apache RocketMQ's clients add to each
     * message, no more than this fit into the usual 4 MiB.
     */
    private static final int MAX_MESSAGES = 65_536;

    private BatchBody() {}

    /**
     * One message of a batch.
     *
     * @param flag the application's flag
     * @param properties see {@link MessageProperties}
     * @param body a view of the batch
     */
    public record Part(int flag, String properties, ByteBuffer body) {}

    /**
     * Splits a batch into its messages.
     *
     * @param batch from position to limit, which are not moved
     * @throws IllegalArgumentException naming the message with an inconsistent length or checksum; the whole batch is
     *     rejected
     */
    public static List<Part> parts(ByteBuffer batch) {
        List<Part> parts = new ArrayList<>();
        int at = batch.position();
        int end = batch.limit();
        while (at < end) {
            if (parts.size() == MAX_MESSAGES) {
                throw invalid(parts, "a batch has " + MAX_MESSAGES + " messages at most; send several");
            }
            int size = end - at < FIXED ? -1 : batch.getInt(at);
            if (size < FIXED || size > end - at) {
                throw invalid(parts, "its size is " + size + " of " + (end - at) + " bytes");
            }
            int bodyLength = batch.getInt(at + BODY_LENGTH_AT);
            if (bodyLength < 0 || bodyLength > size - FIXED) {
                throw invalid(parts, "its body has " + bodyLength + " of " + size + " bytes");
            }
            int propertiesLength = Short.toUnsignedInt(batch.getShort(at + BODY_AT + bodyLength));
            if (propertiesLength > MessageProperties.MAX_BYTES) {
                throw invalid(
                        parts,
                        "its properties have " + propertiesLength + " bytes; " + MessageProperties.MAX_BYTES + " fit");
            }
            if (FIXED + bodyLength + propertiesLength != size) {
                throw invalid(parts, "its properties have " + propertiesLength + " bytes, which leaves a rest");
            }
            ByteBuffer body = batch.slice(at + BODY_AT, bodyLength);
            int sent = batch.getInt(at + CRC_AT);
            // Some clients do not clear the sign bit.
            if (sent != 0 && (sent & Integer.MAX_VALUE) != BodyCrc.of(body)) {
                throw invalid(parts, "its body does not match its checksum");
            }
            byte[] properties = new byte[propertiesLength];
            batch.get(at + FIXED + bodyLength, properties);
            parts.add(new Part(batch.getInt(at + FLAG_AT), new String(properties, StandardCharsets.UTF_8), body));
            at += size;
        }
        return parts;
    }

    private static IllegalArgumentException invalid(List<Part> before, String why) {
        return new IllegalArgumentException("message " + (before.size() + 1) + " of the batch: " + why);
    }
}
