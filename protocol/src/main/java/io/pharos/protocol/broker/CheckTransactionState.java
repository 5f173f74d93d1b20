package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * CHECK_TRANSACTION_STATE (39): a broker asks a producer for the outcome of a transaction. One-way; the producer sends
 * an {@link EndTransaction}. Source: Apache RocketMQ's {@code CheckTransactionStateRequestHeader}.
 *
 * @param topic the message's real topic; null from 4.x brokers
 * @param brokerName null from 4.x brokers
 * @param queueOffset of the half message in the half topic
 * @param physicalOffset of the half message in the commit log
 * @param transactionId the message's unique key
 * @param offsetMessageId the broker's id of the half message
 * @param body one record, with the real topic and queue
 */
public record CheckTransactionState(
        @Nullable String topic,
        @Nullable String brokerName,
        long queueOffset,
        long physicalOffset,
        String transactionId,
        String offsetMessageId,
        ByteBuffer body)
        implements Request {
    public static final RequestSpec<CheckTransactionState> SPEC =
            new RequestSpec<>(39, "CHECK_TRANSACTION_STATE", CheckTransactionState::decode);

    private static CheckTransactionState decode(Command command) {
        FieldReader fields = new FieldReader("CHECK_TRANSACTION_STATE", command.ext());
        return new CheckTransactionState(
                fields.optionalText("topic"),
                fields.optionalText("bname"),
                fields.number("tranStateTableOffset", 0, Long.MAX_VALUE),
                fields.number("commitLogOffset", 0, Long.MAX_VALUE),
                Objects.requireNonNullElse(fields.optionalText("transactionId"), ""),
                Objects.requireNonNullElse(fields.optionalText("offsetMsgId"), ""),
                command.body());
    }

    @Override
    public RequestSpec<CheckTransactionState> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("bname", brokerName)
                .put("tranStateTableOffset", queueOffset)
                .put("commitLogOffset", physicalOffset)
                .put("msgId", transactionId)
                .put("transactionId", transactionId)
                .put("offsetMsgId", offsetMessageId)
                .build();
    }
}
