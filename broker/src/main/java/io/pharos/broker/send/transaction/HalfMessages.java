package io.pharos.broker.send.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.RecordEncoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The records of transactions, in Apache RocketMQ's formats. Source: its {@code TransactionalMessageBridge}. */
public final class HalfMessages {
    /** Set when Apache RocketMQ appends a half message again during its immunity time. */
    static final String FIRST_OFFSET = "TRAN_PREPARED_QUEUE_OFFSET";

    /** In a discarded message and all later copies: the queue offset of its first half message. */
    static final String ORIGINAL_OFFSET = "PHAROS_HALF_OFFSET";

    private static final String TRANSACTION_ID = "__transactionId__";
    private static final int MAX_NAME_LENGTH = 255;

    /** Leaves room for the properties that a commit or a check adds. */
    private static final int MAX_PROPERTY_BYTES = MessageProperties.MAX_BYTES - 128;

    private HalfMessages() {}

    static Message half(Message message, String producerGroup) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        properties.remove(MessageProperties.CHECK_TIMES);
        properties.remove(FIRST_OFFSET);
        properties.remove(ORIGINAL_OFFSET);
        properties.put(MessageProperties.HALF, "true");
        properties.putIfAbsent(MessageProperties.PRODUCER_GROUP, producerGroup);
        for (String name : List.of(MessageProperties.PRODUCER_GROUP, MessageProperties.UNIQUE_KEY)) {
            int length = properties.getOrDefault(name, "").length();
            if (length == 0 || length > MAX_NAME_LENGTH) {
                throw illegal("its " + name + " has " + length + " characters; use 1 to " + MAX_NAME_LENGTH);
            }
        }
        properties.put(TRANSACTION_ID, properties.getOrDefault(MessageProperties.UNIQUE_KEY, ""));
        Message half = Parking.park(message, TransactionFormat.HALF_TOPIC, properties);
        if (half.properties().getBytes(UTF_8).length > MAX_PROPERTY_BYTES) {
            throw illegal("its properties have more than " + MAX_PROPERTY_BYTES + " bytes");
        }
        return half;
    }

    /** Links a reopened half message to the discarded transaction, so that only one of them commits. */
    static Message reopened(Message half, long originalOffset) {
        Map<String, String> properties = MessageProperties.parse(half.properties());
        properties.put(ORIGINAL_OFFSET, Long.toString(originalOffset));
        return Parking.copy(half, TransactionFormat.HALF_TOPIC, 0, half.sysFlag(), half.preparedOffset(), properties);
    }

    private static RequestFailed illegal(String reason) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, "the transactional message is illegal: " + reason);
    }

    static Message op(Collection<Long> queueOffsets, Host host, long nowMillis) {
        StringBuilder body = new StringBuilder();
        queueOffsets.forEach(offset -> body.append(offset).append(','));
        return new Message(
                TransactionFormat.OP_TOPIC,
                0,
                0,
                0,
                nowMillis,
                host,
                0,
                0,
                MessageProperties.format(Map.of(MessageProperties.TAGS, "d")),
                ByteBuffer.wrap(body.toString().getBytes(UTF_8)));
    }

    public static long[] endedOffsets(MessageRecord op) {
        return Arrays.stream(UTF_8.decode(op.body()).toString().split(","))
                .mapToLong(text -> Parking.number(text, -1))
                .filter(offset -> offset >= 0)
                .toArray();
    }

    static Message discarded(MessageRecord half, int checks) {
        Map<String, String> properties = Parking.properties(half);
        properties.put(MessageProperties.CHECK_TIMES, Integer.toString(checks));
        properties.putIfAbsent(ORIGINAL_OFFSET, Long.toString(half.queueOffset()));
        return Parking.copy(
                half.toMessage(),
                TransactionFormat.DISCARD_TOPIC,
                0,
                half.sysFlag(),
                half.physicalOffset(),
                properties);
    }

    /** The record that a producer receives in a check. */
    static MessageRecord forCheck(MessageRecord half, String topic, int check) {
        Map<String, String> properties = Parking.properties(half);
        properties.put(MessageProperties.CHECK_TIMES, Integer.toString(check));
        int queueId = (int) Parking.number(properties.get(MessageProperties.REAL_QUEUE), 0);
        RecordEncoder encoder = RecordEncoder.of(
                Parking.copy(half.toMessage(), topic, queueId, half.sysFlag(), 0, properties),
                half.storeHost(),
                DelayLevels.DEFAULT);
        ByteBuffer bytes = ByteBuffer.allocate(encoder.size());
        encoder.write(bytes, 0, half.queueOffset(), half.physicalOffset(), half.storeMillis());
        return Objects.requireNonNull(MessageRecord.at(bytes, 0, bytes.limit()), "the half message is malformed");
    }
}
