package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361): reads messages of a queue from an offset, optionally as a long poll.
 *
 * <p>Responses: 0 with records as the body; 19 if there is no new message; 20 if none matches, so the client pulls
 * again at once; 21 if the offset is out of range. These carry an {@link Answer}. The errors 16 and 24 to 29 do not.
 * Source: Apache RocketMQ's {@code PullMessageRequestHeader} and {@code PullMessageProcessor}.
 *
 * @param lite which of the two requests it is
 * @param consumerGroup not blank
 * @param topic not blank
 * @param queueId of the topic
 * @param queueOffset of the first message to return
 * @param maxMessages the maximum number of messages
 * @param sysFlag a combination of the flag constants of this class
 * @param commitOffset to be committed when {@link #COMMIT} is set
 * @param suspendMillis the long poll timeout, used when {@link #SUSPEND} is set
 * @param subscription expression, when {@link #SUBSCRIPTION} is set; at most 262,144 characters; null for all
 * @param subVersion of the client's subscription
 * @param expressionType TAG, SQL92 or null, which is TAG
 * @param maxBytes the limit for all messages together; null if absent
 */
public record PullMessage(
        boolean lite,
        String consumerGroup,
        String topic,
        int queueId,
        long queueOffset,
        int maxMessages,
        int sysFlag,
        long commitOffset,
        long suspendMillis,
        @Nullable String subscription,
        long subVersion,
        @Nullable String expressionType,
        @Nullable Integer maxBytes)
        implements Request {
    /** Returns a copy with another long poll timeout, in milliseconds. */
    public PullMessage suspendedFor(long millis) {
        return new PullMessage(
                lite,
                consumerGroup,
                topic,
                queueId,
                queueOffset,
                maxMessages,
                sysFlag,
                commitOffset,
                millis,
                subscription,
                subVersion,
                expressionType,
                maxBytes);
    }

    /** The regular pull. */
    public static final RequestSpec<PullMessage> SPEC =
            new RequestSpec<>(11, "PULL_MESSAGE", command -> decode(command, false));

    /** The pull of lite pull consumers. */
    public static final RequestSpec<PullMessage> LITE =
            new RequestSpec<>(361, "LITE_PULL_MESSAGE", command -> decode(command, true));

    /** Flag bit: the request carries an offset to commit. */
    public static final int COMMIT = 0x1;

    /** Flag bit: the broker may hold the request as a long poll. */
    public static final int SUSPEND = 0x2;

    /** Flag bit: the request carries its own subscription. */
    public static final int SUBSCRIPTION = 0x4;

    /** Flag bit, a Pharos extension: only the byte limits apply to the response, not the message counts. */
    public static final int BULK = 1 << 30;

    private static final int MAX_SUBSCRIPTION_CHARS = 256 * 1024;
    private static final int MAX_TYPE_CHARS = 64;

    /** A long poll keeps the request in memory, so long strings are rejected. So is a body, which no client sends. */
    private static PullMessage decode(Command command, boolean lite) {
        FieldReader fields = new FieldReader(lite ? LITE.name() : SPEC.name(), command.ext());
        if (command.body().hasRemaining()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    (lite ? LITE : SPEC).name() + " refused: it has a body of "
                            + command.body().remaining() + " bytes, and must have none");
        }
        if (!Objects.requireNonNullElse(fields.optionalText("liteTopic"), "").isEmpty()) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "a lite topic cannot be pulled; use a lite consumer, or pull its parent topic");
        }
        Long bytes = fields.optionalNumber("maxMsgBytes", Integer.MIN_VALUE, Integer.MAX_VALUE);
        int flag = (int) fields.number("sysFlag", Integer.MIN_VALUE, Integer.MAX_VALUE);
        return new PullMessage(
                lite,
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.number("queueOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                (int) fields.number("maxMsgNums", Integer.MIN_VALUE, Integer.MAX_VALUE),
                flag,
                fields.numberOr("commitOffset", 0),
                fields.numberOr("suspendTimeoutMillis", 0),
                (flag & SUBSCRIPTION) == 0 ? null : fields.optionalText("subscription", MAX_SUBSCRIPTION_CHARS),
                fields.numberOr("subVersion", 0),
                fields.optionalText("expressionType", MAX_TYPE_CHARS),
                bytes == null ? null : (Integer) bytes.intValue());
    }

    /** Whether a bit of the flag is set. */
    public boolean has(int bit) {
        return (sysFlag & bit) != 0;
    }

    @Override
    public RequestSpec<PullMessage> spec() {
        return lite ? LITE : SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", consumerGroup)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("queueOffset", queueOffset)
                .put("maxMsgNums", maxMessages)
                .put("sysFlag", sysFlag)
                .put("commitOffset", commitOffset)
                .put("suspendTimeoutMillis", suspendMillis)
                .put("subscription", subscription)
                .put("subVersion", subVersion)
                .put("expressionType", expressionType)
                .put("maxMsgBytes", maxBytes)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param suggestedBroker id of the broker to pull from next
     * @param nextOffset the offset for the next pull
     * @param minOffset of the queue
     * @param maxOffset of the queue
     */
    public record Answer(long suggestedBroker, long nextOffset, long minOffset, long maxOffset) {
        /** Decodes the response header. */
        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("response to PULL_MESSAGE", ext);
            return new Answer(
                    fields.numberOr("suggestWhichBrokerId", 0),
                    fields.number("nextBeginOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.number("minOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.number("maxOffset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("suggestWhichBrokerId", suggestedBroker)
                    .put("nextBeginOffset", nextOffset)
                    .put("minOffset", minOffset)
                    .put("maxOffset", maxOffset)
                    .build();
        }
    }
}
