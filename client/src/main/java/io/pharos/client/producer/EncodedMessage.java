package io.pharos.client.producer;

import io.pharos.protocol.message.BatchBody;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A message in wire form.
 *
 * @param properties UTF-8
 * @param body compressed as {@code sysFlag} says
 * @param delayed whether it reaches its queue later: it is delayed, timed or transactional
 * @param prioritized whether the broker chooses its queue, which it does not do in a batch
 * @param lite whether it belongs to a lite topic
 * @param orderingHash the hash of the ordering key or the lite topic; null for an unordered message
 * @param idempotencyHash the hash of the idempotency key; null without one
 */
record EncodedMessage(
        String id,
        ByteBuffer properties,
        ByteBuffer body,
        int sysFlag,
        long bornMillis,
        boolean delayed,
        boolean prioritized,
        boolean lite,
        @Nullable Integer orderingHash,
        @Nullable Integer idempotencyHash) {
    private static final int ENTRY_HEADER_BYTES = 22;

    /** Its size in a batch. */
    int wireBytes() {
        return ENTRY_HEADER_BYTES + body.remaining() + properties.remaining();
    }

    /** Appends it in the format of {@link BatchBody}. Magic, checksum and user flag are 0. */
    void writeTo(ByteBuffer batch) {
        batch.putInt(wireBytes()).putInt(0).putInt(0).putInt(0);
        batch.putInt(body.remaining()).put(body.duplicate());
        batch.putShort((short) properties.remaining()).put(properties.duplicate());
    }
}
