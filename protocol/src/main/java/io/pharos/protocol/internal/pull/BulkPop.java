package io.pharos.protocol.internal.pull;

import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.message.MessageRecord;

/**
 * A pop that may deliver more messages than Apache RocketMQ allows. A broker without this extension ignores the field, and
 * serves the ordinary pop.
 *
 * @param maxMessages replaces that of the ordinary pop
 */
public record BulkPop(PopMessage pop, int maxMessages) implements Request {
    public static final int MAX_MESSAGES = 1_000;

    private static final String MAX_FIELD = "pharosMaxMessages";
    private static final String RESPONSE_FIELD = "pharosBulk";

    /** The limit in the header of a POP_MESSAGE request; 0 for an ordinary pop. */
    public static int maxMessagesOf(ExtFields request) {
        Long max = new FieldReader(PopMessage.SPEC.name(), request).optionalNumber(MAX_FIELD, 1, Integer.MAX_VALUE);
        return max == null ? 0 : (int) Math.min(max, MAX_MESSAGES);
    }

    /** The header of a response with messages. It needs no lists of offsets. */
    public static ExtFields response(PopMessage.Answer answer) {
        ExtFields.Builder all = ExtFields.builder();
        answer.toExt().forEach(all::put);
        return all.put(RESPONSE_FIELD, true).build();
    }

    /**
     * Whether a response comes from a broker with this extension. Such a broker also fails a BATCH_ACK_MESSAGE that has an
     * invalid receipt, and supports {@code suspend}.
     */
    public static boolean isServed(ExtFields response) {
        return response.get(RESPONSE_FIELD) != null;
    }

    /** The receipt of a record of a {@link #response}. */
    public static PopReceipt receipt(PopMessage.Answer answer, MessageRecord record, String brokerName) {
        return new PopReceipt(
                record.queueOffset(),
                answer.popTime(),
                answer.invisibleMillis(),
                answer.reviveQueueId(),
                PopReceipt.retryFlag(record.topic()),
                brokerName,
                record.queueId(),
                record.queueOffset());
    }

    @Override
    public RequestSpec<?> spec() {
        return PopMessage.SPEC;
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        pop.toExt().forEach(all::put);
        return all.put(MAX_FIELD, maxMessages).build();
    }
}
