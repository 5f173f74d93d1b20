package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * POP_MESSAGE (200050): receives messages, which stay invisible to the rest of the group for a time.
 *
 * <p>Responses: 0 with {@link Answer} and the records as body; 16; 17; 26; 29; 209; 210. Source: Apache RocketMQ's
 * {@code PopMessageRequestHeader}.
 *
 * @param queueId -1 for any queue of the broker
 * @param pollMillis how long to wait for a message; 0 for not at all
 * @param bornMillis when the request was made, by the client's clock
 * @param fromOldest whether a group without offsets starts at the oldest message
 * @param expressionType TAG or SQL92; null for TAG
 * @param ordered whether a queue is blocked until its delivered messages are acknowledged
 * @param attemptId an ordered pop that repeats it receives the same messages again
 */
public record PopMessage(
        String group,
        String topic,
        int queueId,
        int maxMessages,
        long invisibleMillis,
        long pollMillis,
        long bornMillis,
        boolean fromOldest,
        @Nullable String expressionType,
        @Nullable String expression,
        boolean ordered,
        @Nullable String attemptId)
        implements Request {
    public static final RequestSpec<PopMessage> SPEC = new RequestSpec<>(200_050, "POP_MESSAGE", PopMessage::decode);

    /** The most messages of one pop. */
    public static final int MAX_MESSAGES = 32;

    public static final int MAX_ATTEMPT_ID_CHARS = 512;

    private static PopMessage decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new PopMessage(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                (int) fields.number("maxMsgNums", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.number("invisibleTime", Long.MIN_VALUE, Long.MAX_VALUE),
                fields.numberOr("pollTime", 0),
                fields.numberOr("bornTime", 0),
                fields.intOr("initMode", 1) == 0,
                fields.optionalText("expType"),
                fields.optionalText("exp"),
                fields.flag("order"),
                fields.optionalText("attemptId", MAX_ATTEMPT_ID_CHARS));
    }

    @Override
    public RequestSpec<PopMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("maxMsgNums", maxMessages)
                .put("invisibleTime", invisibleMillis)
                .put("pollTime", pollMillis)
                .put("bornTime", bornMillis)
                .put("initMode", fromOldest ? 0 : 1)
                .put("expType", expressionType)
                .put("exp", expression)
                .put("order", ordered)
                .put("attemptId", attemptId)
                .build();
    }

    /**
     * Header of the response. Source: Apache RocketMQ's {@code PopMessageResponseHeader} and {@code ExtraInfoUtil}.
     *
     * @param popTime part of each receipt
     * @param remaining messages that were not delivered yet
     * @param startOffsets items {@code retryFlag queueId offset}, separated by semicolons
     * @param messageOffsets items {@code retryFlag queueId offset,offset}
     */
    public record Answer(
            long popTime,
            long invisibleMillis,
            int reviveQueueId,
            long remaining,
            @Nullable String startOffsets,
            @Nullable String messageOffsets) {
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("popTime", popTime)
                    .put("invisibleTime", invisibleMillis)
                    .put("reviveQid", reviveQueueId)
                    .put("restNum", remaining)
                    .put("startOffsetInfo", startOffsets)
                    .put("msgOffsetInfo", messageOffsets)
                    .build();
        }

        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("response to POP_MESSAGE", ext);
            return new Answer(
                    fields.numberOr("popTime", 0),
                    fields.numberOr("invisibleTime", 0),
                    fields.intOr("reviveQid", 0),
                    fields.numberOr("restNum", 0),
                    fields.optionalText("startOffsetInfo"),
                    fields.optionalText("msgOffsetInfo"));
        }

        /** The receipt of a record of this response. */
        public PopReceipt receipt(MessageRecord record, String brokerName) {
            String stored = MessageProperties.get(record.properties(), MessageProperties.POP_RECEIPT);
            if (stored != null) {
                return PopReceipt.parse(stored);
            }
            int retryFlag = PopReceipt.retryFlag(record.topic());
            String prefix = retryFlag + " " + record.queueId() + " ";
            long start = record.queueOffset();
            for (String item : Objects.requireNonNullElse(startOffsets, "").split(";", -1)) {
                if (item.startsWith(prefix)) {
                    start = Json.parse("startOffsetInfo", item.substring(prefix.length()));
                }
            }
            return new PopReceipt(
                    start,
                    popTime,
                    invisibleMillis,
                    reviveQueueId,
                    retryFlag,
                    brokerName,
                    record.queueId(),
                    record.queueOffset());
        }
    }
}
