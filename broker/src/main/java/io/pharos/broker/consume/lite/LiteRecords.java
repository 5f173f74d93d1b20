package io.pharos.broker.consume.lite;

import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Gives a stored record the form in which consumers of lite topics expect it. */
final class LiteRecords {
    /** The most bytes by which a record's properties grow. */
    static final int MAX_ADDED_BYTES = 512;

    private LiteRecords() {}

    /** The record in pieces, with its retries, and with the properties that name its lite topic and its offset there. */
    static List<ByteBuffer> delivered(LitePopped.Delivery delivery) {
        MessageRecord record = delivery.record();
        ByteBuffer stored = record.bytes();
        StringBuilder text = new StringBuilder();
        if (stored.get(record.size() - 1) != MessageProperties.END) {
            text.append(MessageProperties.END);
        }
        MessageProperties.append(text, LiteTopics.DISPATCH, LiteTopics.queueName(record.topic(), delivery.name()));
        MessageProperties.append(text, LiteTopics.OFFSET, Long.toString(delivery.offset()));
        byte[] added = text.toString().getBytes(StandardCharsets.UTF_8);
        int properties = record.propertiesBytes();
        int lengthAt = record.size() - properties - Short.BYTES;
        List<ByteBuffer> parts = Records.withReconsumeTimes(record, record.reconsumeTimes() + delivery.retries());
        ByteBuffer head = ByteBuffer.allocate(parts.get(0).remaining() + Integer.BYTES)
                .put(parts.get(0))
                .put(parts.get(1));
        ByteBuffer tail = ByteBuffer.allocate(Short.BYTES + properties + added.length)
                .putShort((short) (properties + added.length))
                .put(stored.slice(lengthAt + Short.BYTES, properties))
                .put(added);
        return List.of(
                head.putInt(0, record.size() + added.length).flip(),
                stored.slice(head.limit(), lengthAt - head.limit()),
                tail.flip());
    }
}
