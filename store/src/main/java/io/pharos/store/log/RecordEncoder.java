package io.pharos.store.log;

import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a message as a record. Precomputes everything that does not depend on its position. Immutable. */
public final class RecordEncoder {
    private static final int MAX_TOPIC = 255;

    /** A batch's first offset is padded with zeros, so that the record's size is known before its position. */
    private static final int BASE_DIGITS = 19;

    private static final String BASE = MessageProperties.format(Map.of(InnerBatch.BASE, "0".repeat(BASE_DIGITS)));

    private final Message message;
    private final Host storeHost;
    private final byte[] topic;
    private final byte[] properties;
    private final int sysFlag;
    private final int crc;
    private final int size;
    private final QueueCode queueCode;

    private final int messages;

    /** Negative unless it is a batch. */
    private final int unpackedBytes;

    private RecordEncoder(Message message, Host storeHost, DelayLevels delays, int messages, int unpackedBytes) {
        this.messages = messages;
        this.unpackedBytes = unpackedBytes;
        this.message = message;
        this.storeHost = storeHost;
        topic = message.topic().getBytes(StandardCharsets.UTF_8);
        properties = (unpackedBytes < 0 ? message.properties() : message.properties() + BASE)
                .getBytes(StandardCharsets.UTF_8);
        // The flags come from the actual hosts, not from the producer, because one wrong bit makes a record unreadable.
        int hosts =
                (message.bornHost().isV6() ? SysFlag.BORN_HOST_V6 : 0) | (storeHost.isV6() ? SysFlag.STORE_HOST_V6 : 0);
        sysFlag = (message.sysFlag() & ~(SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6)) | hosts;
        crc = BodyCrc.of(message.body());
        size = RecordFormat.size(
                message.bornHost().length() + storeHost.length(),
                message.body().remaining(),
                topic.length,
                properties.length);
        queueCode = QueueCode.of(message.topic(), message.properties(), delays);
    }

    /** Prepares a message; check {@link #problem} before writing it. */
    public static RecordEncoder of(Message message, Host storeHost, DelayLevels delays) {
        return new RecordEncoder(message, storeHost, delays, 1, -1);
    }

    /** Prepares an {@link InnerBatch}, whose properties lack only the first queue offset. */
    public static RecordEncoder ofBatch(Message batch, Host storeHost, int messages, int unpackedBytes) {
        return new RecordEncoder(batch, storeHost, DelayLevels.DEFAULT, messages, unpackedBytes);
    }

    public int messages() {
        return messages;
    }

    /** The size of its messages as ordinary records. */
    public int unpackedBytes() {
        return unpackedBytes < 0 ? size : unpackedBytes;
    }

    /** Why the message does not fit a record; null if it does. */
    public @Nullable String problem(int maxBytes) {
        if (topic.length == 0 || topic.length > MAX_TOPIC) {
            return "its topic has " + topic.length + " bytes; 1 to " + MAX_TOPIC + " fit";
        }
        if (properties.length > MessageProperties.MAX_BYTES) {
            return "its properties have " + properties.length + " bytes; " + MessageProperties.MAX_BYTES + " fit";
        }
        if (message.queueId() < 0) {
            return "its queue is " + message.queueId();
        }
        if (message.topic().indexOf('\0') >= 0 || message.properties().indexOf('\0') >= 0) {
            return "a topic or property has a NUL character, which is reserved for detecting torn records";
        }
        return size > maxBytes ? "it takes " + size + " bytes; a segment of the log holds " + maxBytes : null;
    }

    public Message message() {
        return message;
    }

    public int size() {
        return size;
    }

    /** The index of the body's length in the record, which is the size of the fields before it. */
    public int bodyLengthAt() {
        return RecordFormat.BORN_HOST_AT
                + message.bornHost().length()
                + Long.BYTES
                + storeHost.length()
                + Integer.BYTES
                + Long.BYTES;
    }

    public QueueCode queueCode() {
        return queueCode;
    }

    public boolean isQueued() {
        return SysFlag.isQueued(sysFlag);
    }

    /** Encodes the record into a buffer. */
    public void write(ByteBuffer target, int at, long queueOffset, long physicalOffset, long storeMillis) {
        int magic = topic.length > RecordFormat.MAX_V1_TOPIC ? RecordFormat.V2 : RecordFormat.V1;
        target.putInt(at, size);
        target.putInt(at + RecordFormat.MAGIC_AT, magic);
        target.putInt(at + RecordFormat.CRC_AT, crc);
        target.putInt(at + RecordFormat.QUEUE_ID_AT, message.queueId());
        target.putInt(at + RecordFormat.FLAG_AT, message.flag());
        target.putLong(at + RecordFormat.QUEUE_OFFSET_AT, queueOffset);
        target.putLong(at + RecordFormat.PHYSICAL_OFFSET_AT, physicalOffset);
        target.putInt(at + RecordFormat.SYS_FLAG_AT, sysFlag);
        target.putLong(at + RecordFormat.BORN_TIME_AT, message.bornMillis());
        int index = at + RecordFormat.BORN_HOST_AT;
        index = message.bornHost().writeTo(target, index);
        target.putLong(index, storeMillis);
        index = storeHost.writeTo(target, index + Long.BYTES);
        target.putInt(index, message.reconsumeTimes());
        target.putLong(index + Integer.BYTES, message.preparedOffset());
        index += Integer.BYTES + Long.BYTES;
        ByteBuffer body = message.body();
        int bodyLength = body.remaining();
        target.putInt(index, bodyLength);
        index += Integer.BYTES;
        target.put(index, body, body.position(), bodyLength);
        index += bodyLength;
        if (magic == RecordFormat.V2) {
            target.putShort(index, (short) topic.length);
            index += Short.BYTES;
        } else {
            target.put(index, (byte) topic.length);
            index += Byte.BYTES;
        }
        target.put(index, topic);
        index += topic.length;
        target.putShort(index, (short) properties.length);
        target.put(index + Short.BYTES, properties);
        int digit = at + size - 2;
        for (long rest = unpackedBytes < 0 ? 0 : queueOffset; rest > 0; rest /= 10) {
            target.put(digit--, (byte) ('0' + rest % 10));
        }
    }
}
