package io.pharos.client.producer;

import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.MessageProperties;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A message in wire form. Thousands wait at a time, and the garbage collector copies each of their objects, so one array holds
 * the body and the properties.
 *
 * @param entry in the format of {@link BatchBody}; never changed
 * @param delayed whether it reaches its queue later: it is delayed, timed or transactional
 * @param prioritized whether the broker chooses its queue, which it does not do in a batch
 * @param lite whether it belongs to a lite topic
 * @param named whether it is a timer with a name
 * @param orderingHash the hash of the ordering key or the lite topic; {@link #NO_HASH} for an unordered message
 * @param groupHash chooses the broker group: the hash of the timer's name or else of the idempotency key, or {@link #NO_HASH}
 */
@SuppressWarnings("ArrayRecordComponent")
record EncodedMessage(
        MessageIds.Id id,
        byte[] entry,
        int bodyBytes,
        int sysFlag,
        long bornMillis,
        boolean delayed,
        boolean prioritized,
        boolean lite,
        boolean named,
        boolean hasTimeToLive,
        long orderingHash,
        long groupHash) {
    /** No int has this value. */
    static final long NO_HASH = Long.MIN_VALUE;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int BODY_LENGTH_AT = 16;
    private static final int BODY_AT = 20;
    private static final byte[] ID_NAME =
            (MessageProperties.UNIQUE_KEY + MessageProperties.BETWEEN).getBytes(StandardCharsets.US_ASCII);

    /** The size of the unique key with its name and separators. */
    static final int ID_PROPERTY_BYTES = ID_NAME.length + MessageIds.LENGTH + 1;

    /**
     * Magic, checksum and user flag are 0.
     *
     * @param properties UTF-8, without the unique key
     */
    static byte[] entryOf(ByteBuffer body, MessageIds.Id id, byte[] properties) {
        int propertyBytes = ID_PROPERTY_BYTES + properties.length;
        int bodyBytes = body.remaining();
        byte[] entry = new byte[BODY_AT + bodyBytes + Short.BYTES + propertyBytes];
        INTS.set(entry, 0, entry.length);
        INTS.set(entry, BODY_LENGTH_AT, bodyBytes);
        body.get(entry, BODY_AT, bodyBytes);
        int at = BODY_AT + bodyBytes;
        entry[at++] = (byte) (propertyBytes >>> Byte.SIZE);
        entry[at++] = (byte) propertyBytes;
        System.arraycopy(ID_NAME, 0, entry, at, ID_NAME.length);
        at += ID_NAME.length;
        MessageIds.write(id.prefix(), id.counter(), entry, at);
        at += MessageIds.LENGTH;
        entry[at++] = MessageProperties.END;
        System.arraycopy(properties, 0, entry, at, properties.length);
        return entry;
    }

    /** Compressed as {@code sysFlag} says. */
    ByteBuffer body() {
        return ByteBuffer.wrap(entry, BODY_AT, bodyBytes).slice();
    }

    String properties() {
        return new String(entry, propertiesAt(), entry.length - propertiesAt(), StandardCharsets.UTF_8);
    }

    private int propertiesAt() {
        return BODY_AT + bodyBytes + Short.BYTES;
    }

    boolean isOrdered() {
        return orderingHash != NO_HASH;
    }
}
