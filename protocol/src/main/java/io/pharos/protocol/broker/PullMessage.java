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
 * PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361): messages of a queue from an offset on, now or when there are any.
 *
 * <p>Answers: 0 with records as body; 19 nothing new; 20 nothing that matches, go on at once; 21 the offset is not one of the
 * queue's; 16 and 24 to 29 refusals; each but refusals with {@link Answer}. Source: the original's {@code
 * PullMessageRequestHeader} and {@code PullMessageProcessor}.
 *
 * @param lite which of the two requests it is
 * @param consumerGroup not blank
 * @param topic not blank
 * @param queueId of the topic
 * @param queueOffset of the first message wanted
 * @param maxMessages at most
 * @param sysFlag bits below
 * @param commitOffset to be committed when {@link #COMMIT} is set
 * @param suspendMillis how long it may be held when {@link #SUSPEND} is set
 * @param subscription expression, when {@link #SUBSCRIPTION} is set; at most 262,144 characters; null for all
 * @param subVersion of the client's subscription
 * @param expressionType TAG, SQL92 or null, which is TAG
 * @param maxBytes of all messages; null when not said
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
    /** The same for a consumer that waits for so many milliseconds when there is nothing. */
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

    /** The usual one. */
    public static final RequestSpec<PullMessage> SPEC =
            new RequestSpec<>(11, "PULL_MESSAGE", command -> decode(command, false));

    /** That of consumers that poll. */
    public static final RequestSpec<PullMessage> LITE =
            new RequestSpec<>(361, "LITE_PULL_MESSAGE", command -> decode(command, true));

    /** Bit of the flag: the request carries an offset to commit. */
    public static final int COMMIT = 0x1;

    /** Bit of the flag: it may be held. */
    public static final int SUSPEND = 0x2;

    /** Bit of the flag: it carries its own subscription. */
    public static final int SUBSCRIPTION = 0x4;

    /** Bit of the flag, a Pharos extension: only the byte limits apply to the response, not the message counts. */
    public static final int BULK = 1 << 30;

    private static final int MOST_CHARS = 256 * 1024;
    private static final int MOST_TYPE_CHARS = 64;

    /** What it brings is kept for as long as it is held, so it brings nothing long, and no body: no client has one to send. */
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
                (flag & SUBSCRIPTION) == 0 ? null : fields.optionalText("subscription", MOST_CHARS),
                fields.numberOr("subVersion", 0),
                fields.optionalText("expressionType", MOST_TYPE_CHARS),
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
     * Fields of the answer.
     *
     * @param suggestedBroker id of the broker to pull from next
     * @param nextOffset to go on at
     * @param minOffset of the queue
     * @param maxOffset of the queue
     */
    public record Answer(long suggestedBroker, long nextOffset, long minOffset, long maxOffset) {
        /** Reads them from an answer. */
        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("answer to PULL_MESSAGE", ext);
            return new Answer(
                    fields.numberOr("suggestWhichBrokerId", 0),
                    fields.number("nextBeginOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.number("minOffset", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.number("maxOffset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** The fields as sent. */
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
