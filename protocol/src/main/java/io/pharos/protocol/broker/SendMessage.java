package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * SEND_MESSAGE (10), SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320) store one message, or a batch for one topic.
 * SEND_REPLY_MESSAGE (324) and SEND_REPLY_MESSAGE_V2 (325) also forward the message to the waiting client as a
 * {@link PushReply}. The requests differ in their field names and body format.
 *
 * <p>Responses: 0 with {@link Answer}; 2 busy; 10 stored, but the flush timed out; 13 illegal message; 14 service not
 * available; 16 no permission, which makes producers try another broker; 17 unknown topic; 29 illegal queue or name; 1
 * for a reply that did not reach the client. Source: Apache RocketMQ's {@code SendMessageRequestHeader(V2)},
 * {@code SendMessageProcessor} and {@code ReplyMessageProcessor}.
 *
 * @param form which of the requests it is
 * @param producerGroup may be empty
 * @param topic not blank
 * @param defaultTopic the template for an auto-created topic; empty if absent
 * @param defaultTopicQueues the maximum number of queues of an auto-created topic; 4 if absent
 * @param queueId negative for any
 * @param sysFlag bits of {@link io.pharos.protocol.message.SysFlag}
 * @param bornMillis when the producer created the message, in epoch milliseconds by its clock
 * @param flag the application's flag
 * @param properties see {@link io.pharos.protocol.message.MessageProperties}; empty for none
 * @param reconsumeTimes the number of earlier consume attempts
 * @param unitMode Apache RocketMQ's unit mode flag
 * @param maxReconsumeTimes attempts before the message becomes a dead letter; null if absent
 * @param batch whether the body holds several messages
 * @param body of the message or batch; a view of the frame
 */
public record SendMessage(
        Form form,
        String producerGroup,
        String topic,
        String defaultTopic,
        int defaultTopicQueues,
        int queueId,
        int sysFlag,
        long bornMillis,
        int flag,
        String properties,
        int reconsumeTimes,
        boolean unitMode,
        @Nullable Integer maxReconsumeTimes,
        boolean batch,
        ByteBuffer body)
        implements Request {
    /** Long field names. */
    public static final RequestSpec<SendMessage> LONG =
            new RequestSpec<>(10, "SEND_MESSAGE", command -> decode(command, Form.LONG));

    /** Field names of one letter. */
    public static final RequestSpec<SendMessage> SHORT =
            new RequestSpec<>(310, "SEND_MESSAGE_V2", command -> decode(command, Form.SHORT));

    /** Field names of one letter, several messages. */
    public static final RequestSpec<SendMessage> BATCH =
            new RequestSpec<>(320, "SEND_BATCH_MESSAGE", command -> decode(command, Form.BATCH));

    /** A reply to a consumed message, with long field names. */
    public static final RequestSpec<SendMessage> REPLY =
            new RequestSpec<>(324, "SEND_REPLY_MESSAGE", command -> decode(command, Form.REPLY));

    /** A reply with field names of one letter. */
    public static final RequestSpec<SendMessage> REPLY_SHORT =
            new RequestSpec<>(325, "SEND_REPLY_MESSAGE_V2", command -> decode(command, Form.REPLY_SHORT));

    /**
     * As the flag of a batch, whose messages have flags of their own: the response needs only the first message's id.
     * Apache RocketMQ ignores it.
     */
    public static final int FIRST_ID_ONLY = 0x50484931;

    private static final int DEFAULT_QUEUES = 4;

    /** The request variants. */
    public enum Form {
        LONG,
        SHORT,
        BATCH,
        REPLY,
        REPLY_SHORT;

        private Names names() {
            return this == LONG || this == REPLY ? Names.LONG : Names.SHORT;
        }
    }

    private static SendMessage decode(Command command, Form form) {
        Names names = form.names();
        FieldReader fields = new FieldReader(specOf(form).name(), command.ext());
        String properties = fields.optionalText(names.properties);
        Long max = fields.optionalNumber(names.maxReconsumeTimes, Integer.MIN_VALUE, Integer.MAX_VALUE);
        String group = fields.optionalText(names.producerGroup);
        String template = fields.optionalText(names.defaultTopic);
        return new SendMessage(
                form,
                group == null ? "" : group,
                fields.text(names.topic),
                template == null ? "" : template,
                fields.intOr(names.defaultTopicQueues, DEFAULT_QUEUES),
                (int) fields.number(names.queueId, Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.intOr(names.sysFlag, 0),
                fields.numberOr(names.bornMillis, 0),
                fields.intOr(names.flag, 0),
                properties == null ? "" : properties,
                fields.intOr(names.reconsumeTimes, 0),
                fields.flag(names.unitMode),
                max == null ? null : (Integer) max.intValue(),
                // Apache's C++ client 2.2.0 writes true as 1.
                form == Form.BATCH
                        || fields.flag(names.batch)
                        || "1".equals(command.ext().get(names.batch)),
                command.body());
    }

    private static RequestSpec<SendMessage> specOf(Form form) {
        return switch (form) {
            case LONG -> LONG;
            case SHORT -> SHORT;
            case BATCH -> BATCH;
            case REPLY -> REPLY;
            case REPLY_SHORT -> REPLY_SHORT;
        };
    }

    @Override
    public RequestSpec<SendMessage> spec() {
        return specOf(form);
    }

    @Override
    public ExtFields toExt() {
        Names names = form.names();
        return ExtFields.builder()
                .put(names.producerGroup, producerGroup)
                .put(names.topic, topic)
                .put(names.defaultTopic, defaultTopic)
                .put(names.defaultTopicQueues, defaultTopicQueues)
                .put(names.queueId, queueId)
                .put(names.sysFlag, sysFlag)
                .put(names.bornMillis, bornMillis)
                .put(names.flag, flag)
                .put(names.properties, properties)
                .put(names.reconsumeTimes, reconsumeTimes)
                .put(names.unitMode, unitMode)
                .put(names.maxReconsumeTimes, maxReconsumeTimes)
                .put(names.batch, batch)
                .build();
    }

    /** Returns a copy with another form, other properties and another body buffer. */
    public SendMessage as(Form other, String newProperties, ByteBuffer newBody) {
        return new SendMessage(
                other,
                producerGroup,
                topic,
                defaultTopic,
                defaultTopicQueues,
                queueId,
                sysFlag,
                bornMillis,
                flag,
                newProperties,
                reconsumeTimes,
                unitMode,
                maxReconsumeTimes,
                batch,
                newBody);
    }

    /** The header field names of a variant. */
    private record Names(
            String producerGroup,
            String topic,
            String defaultTopic,
            String defaultTopicQueues,
            String queueId,
            String sysFlag,
            String bornMillis,
            String flag,
            String properties,
            String reconsumeTimes,
            String unitMode,
            String maxReconsumeTimes,
            String batch) {
        static final Names SHORT = new Names("a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m");
        static final Names LONG = new Names(
                "producerGroup",
                "topic",
                "defaultTopic",
                "defaultTopicQueueNums",
                "queueId",
                "sysFlag",
                "bornTimestamp",
                "flag",
                "properties",
                "reconsumeTimes",
                "unitMode",
                "maxReconsumeTimes",
                "batch");
    }

    /**
     * Fields of the response.
     *
     * @param msgId see {@link io.pharos.protocol.message.MessageId}; for a batch, all ids separated by commas
     * @param queueId the queue that stores the message
     * @param queueOffset of the first message
     * @param transactionId the message's unique key; null when it has none
     * @param region for traces
     * @param traceOn whether tracing is enabled
     * @param recallHandle of a timed message, see {@link io.pharos.protocol.message.RecallHandle}; otherwise null
     */
    public record Answer(
            String msgId,
            int queueId,
            long queueOffset,
            @Nullable String transactionId,
            @Nullable String region,
            boolean traceOn,
            @Nullable String recallHandle) {
        /** Fields without a recall handle. */
        public Answer(
                String msgId,
                int queueId,
                long queueOffset,
                @Nullable String transactionId,
                @Nullable String region,
                boolean traceOn) {
            this(msgId, queueId, queueOffset, transactionId, region, traceOn, null);
        }

        /** Decodes the response header. */
        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("response to SEND_MESSAGE", ext);
            return new Answer(
                    fields.text("msgId"),
                    (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                    fields.number("queueOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.optionalText("transactionId"),
                    fields.optionalText("MSG_REGION"),
                    fields.flag("TRACE_ON"),
                    fields.optionalText("recallHandle"));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("recallHandle", recallHandle)
                    .put("msgId", msgId)
                    .put("queueId", queueId)
                    .put("queueOffset", queueOffset)
                    .put("transactionId", transactionId)
                    .put("MSG_REGION", region)
                    .put("TRACE_ON", traceOn)
                    .build();
        }
    }
}
