package io.pharos.protocol.message;

import io.pharos.protocol.frame.BodyCrc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A zero-copy view of a message record. The buffer must not change while the view is in use. A view is created only if
 * the record's lengths are consistent, so its accessors cannot fail.
 */
public final class MessageRecord {
    private final ByteBuffer buffer;
    private final int start;
    private final int size;
    private final int bodyAt;
    private final int bodyLength;
    private final int topicAt;
    private final int topicLength;
    private final int propertiesAt;
    private final int propertiesLength;

    private MessageRecord(ByteBuffer buffer, int start, int size, int[] parts) {
        this.buffer = buffer;
        this.start = start;
        this.size = size;
        this.bodyAt = parts[0];
        this.bodyLength = parts[1];
        this.topicAt = parts[2];
        this.topicLength = parts[3];
        this.propertiesAt = parts[4];
        this.propertiesLength = parts[5];
    }

    /**
     * Creates a view of a record.
     *
     * @param buffer big-endian; its position does not matter
     * @param start index of the record's first byte
     * @param end the index after the last byte that may belong to it
     * @return null if there is no record with consistent lengths. The body is not checked; see {@link #bodyIsIntact}
     */
    public static @Nullable MessageRecord at(ByteBuffer buffer, int start, int end) {
        if (end - start < RecordFormat.SMALLEST) {
            return null;
        }
        int size = buffer.getInt(start);
        int magic = buffer.getInt(start + RecordFormat.MAGIC_AT);
        if (size < RecordFormat.SMALLEST
                || size > end - start
                || (magic != RecordFormat.V1 && magic != RecordFormat.V2)) {
            return null;
        }
        int limit = start + size;
        int sysFlag = buffer.getInt(start + RecordFormat.SYS_FLAG_AT);
        int bodyAt = start
                + RecordFormat.BORN_HOST_AT
                + RecordFormat.bornHostBytes(sysFlag)
                + Long.BYTES
                + RecordFormat.storeHostBytes(sysFlag)
                + Integer.BYTES
                + Long.BYTES
                + Integer.BYTES;
        if (bodyAt > limit) {
            return null;
        }
        int bodyLength = buffer.getInt(bodyAt - Integer.BYTES);
        int topicLengthBytes = magic == RecordFormat.V1 ? 1 : 2;
        if (bodyLength < 0 || bodyLength > limit - bodyAt - topicLengthBytes) {
            return null;
        }
        int topicLengthAt = bodyAt + bodyLength;
        int topicLength = topicLengthBytes == 1 ? buffer.get(topicLengthAt) : buffer.getShort(topicLengthAt);
        int topicAt = topicLengthAt + topicLengthBytes;
        if (topicLength < 0 || topicLength > limit - topicAt - Short.BYTES) {
            return null;
        }
        int propertiesAt = topicAt + topicLength + Short.BYTES;
        int propertiesLength = buffer.getShort(propertiesAt - Short.BYTES);
        if (propertiesLength < 0 || propertiesAt + propertiesLength != limit) {
            return null;
        }
        return new MessageRecord(
                buffer, start, size, new int[] {bodyAt, bodyLength, topicAt, topicLength, propertiesAt, propertiesLength
                });
    }

    /** Bytes of the whole record. */
    public int size() {
        return size;
    }

    public int queueId() {
        return buffer.getInt(start + RecordFormat.QUEUE_ID_AT);
    }

    public int flag() {
        return buffer.getInt(start + RecordFormat.FLAG_AT);
    }

    public long queueOffset() {
        return buffer.getLong(start + RecordFormat.QUEUE_OFFSET_AT);
    }

    public long physicalOffset() {
        return buffer.getLong(start + RecordFormat.PHYSICAL_OFFSET_AT);
    }

    public int sysFlag() {
        return buffer.getInt(start + RecordFormat.SYS_FLAG_AT);
    }

    /** Milliseconds since 1970, by the producer's clock. */
    public long bornMillis() {
        return buffer.getLong(start + RecordFormat.BORN_TIME_AT);
    }

    public Host bornHost() {
        return host(start + RecordFormat.BORN_HOST_AT, RecordFormat.bornHostBytes(sysFlag()));
    }

    /** Milliseconds since 1970, by the broker's clock. */
    public long storeMillis() {
        return buffer.getLong(storeTimeAt());
    }

    public Host storeHost() {
        return host(storeTimeAt() + Long.BYTES, RecordFormat.storeHostBytes(sysFlag()));
    }

    public int reconsumeTimes() {
        return buffer.getInt(bodyAt - Integer.BYTES - Long.BYTES - Integer.BYTES);
    }

    public long preparedOffset() {
        return buffer.getLong(bodyAt - Integer.BYTES - Long.BYTES);
    }

    public String topic() {
        return text(topicAt, topicLength);
    }

    /** See {@link MessageProperties}. */
    public String properties() {
        return text(propertiesAt, propertiesLength);
    }

    /** The length of the properties in UTF-8. */
    public int propertiesBytes() {
        return propertiesLength;
    }

    /**
     * Copies the topic's UTF-8 bytes into an array of at least {@link Short#MAX_VALUE} bytes, and returns their count.
     */
    public int copyTopic(byte[] target) {
        buffer.get(topicAt, target, 0, topicLength);
        return topicLength;
    }

    /**
     * Copies the properties' UTF-8 bytes into an array of at least {@link Short#MAX_VALUE} bytes, and returns their
     * count.
     */
    public int copyProperties(byte[] target) {
        buffer.get(propertiesAt, target, 0, propertiesLength);
        return propertiesLength;
    }

    /** A view of the body. */
    public ByteBuffer body() {
        return buffer.slice(bodyAt, bodyLength);
    }

    /** The whole record; a view. */
    public ByteBuffer bytes() {
        return buffer.slice(start, size);
    }

    /** Returns a copy that owns its memory. */
    public MessageRecord copy() {
        byte[] bytes = new byte[size];
        buffer.get(start, bytes);
        return new MessageRecord(ByteBuffer.wrap(bytes), 0, size, new int[] {
            bodyAt - start, bodyLength, topicAt - start, topicLength, propertiesAt - start, propertiesLength
        });
    }

    /** Whether the body matches the stored checksum. */
    public boolean bodyIsIntact() {
        return BodyCrc.of(body()) == buffer.getInt(start + RecordFormat.CRC_AT);
    }

    /** The message, for storing it again; its body is a view. */
    public Message toMessage() {
        return new Message(
                topic(),
                queueId(),
                flag(),
                sysFlag(),
                bornMillis(),
                bornHost(),
                reconsumeTimes(),
                preparedOffset(),
                properties(),
                body());
    }

    private int storeTimeAt() {
        return start + RecordFormat.BORN_HOST_AT + RecordFormat.bornHostBytes(sysFlag());
    }

    private Host host(int at, int length) {
        byte[] bytes = new byte[length];
        buffer.get(at, bytes);
        return Host.ofBytes(bytes);
    }

    private String text(int at, int length) {
        byte[] bytes = new byte[length];
        buffer.get(at, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
