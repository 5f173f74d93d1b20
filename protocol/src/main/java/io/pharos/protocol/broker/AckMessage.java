package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * ACK_MESSAGE (200051): a popped message was consumed.
 *
 * <p>Responses: 0; 13; 17; 208. Source: Apache RocketMQ's {@code AckMessageRequestHeader}.
 *
 * @param topic that stores the message
 * @param liteTopic null unless the message was popped from a lite topic, in which the offset then counts
 */
public record AckMessage(
        String group,
        String topic,
        int queueId,
        long offset,
        PopReceipt receipt,
        @Nullable String liteTopic) implements Request {
    public static final RequestSpec<AckMessage> SPEC =
            new RequestSpec<>(200_051, "ACK_MESSAGE", command -> read(new FieldReader("ACK_MESSAGE", command.ext())));

    /** For a message that is not from a lite topic. */
    public AckMessage(String group, String topic, int queueId, long offset, PopReceipt receipt) {
        this(group, topic, queueId, offset, receipt, null);
    }

    /** The acknowledgement of a message that was popped from a topic. */
    public static AckMessage of(String group, String topic, PopReceipt receipt) {
        String stored = PopReceipt.storedTopic(group, topic, receipt.retryFlag());
        return new AckMessage(group, stored, receipt.queueId(), receipt.offset(), receipt);
    }

    static AckMessage read(FieldReader fields) {
        String liteTopic = fields.optionalText("liteTopic");
        return new AckMessage(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.number("offset", Long.MIN_VALUE, Long.MAX_VALUE),
                PopReceipt.parse(fields.text("extraInfo")),
                liteTopic == null || liteTopic.isEmpty() ? null : liteTopic);
    }

    @Override
    public RequestSpec<AckMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return fields().build();
    }

    ExtFields.Builder fields() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("offset", offset)
                .put("extraInfo", receipt.text())
                .put("liteTopic", liteTopic);
    }
}
