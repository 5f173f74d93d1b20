package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_MESSAGE (12): finds messages of a topic by key.
 *
 * <p>Responses: 0 with an {@link Answer} and the records, concatenated in commit log order; 22 if there are none.
 * Source: Apache RocketMQ's {@code QueryMessageRequestHeader}, {@code QueryMessageProcessor} and {@code MessageConst}.
 *
 * @param topic not blank
 * @param key not blank; {@code indexType} gives its kind
 * @param maxNum the maximum number of messages; the newest are returned
 * @param beginTimestamp store time, wall-clock milliseconds
 * @param endTimestamp store time, wall-clock milliseconds
 * @param indexType {@link #TAG} for a tag; anything else, or null, for one of the message's keys or its unique key
 * @param lastKey where an earlier response ended, used by another kind of index; null if absent
 * @param unique whether the key is a unique key, in which case the broker sets the maximum number of messages
 */
public record QueryMessage(
        String topic,
        String key,
        int maxNum,
        long beginTimestamp,
        long endTimestamp,
        @Nullable String indexType,
        @Nullable String lastKey,
        boolean unique)
        implements Request {
    public static final RequestSpec<QueryMessage> SPEC = new RequestSpec<>(12, "QUERY_MESSAGE", QueryMessage::decode);

    /** Index type of tags. */
    public static final String TAG = "T";

    private static final String UNIQUE = "_UNIQUE_KEY_QUERY";

    private static QueryMessage decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_MESSAGE", command.ext());
        return new QueryMessage(
                fields.text("topic"),
                fields.text("key"),
                (int) fields.number("maxNum", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.number("beginTimestamp", Long.MIN_VALUE, Long.MAX_VALUE),
                fields.number("endTimestamp", Long.MIN_VALUE, Long.MAX_VALUE),
                fields.optionalText("indexType"),
                fields.optionalText("lastKey"),
                fields.flag(UNIQUE));
    }

    @Override
    public RequestSpec<QueryMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("key", key)
                .put("maxNum", maxNum)
                .put("beginTimestamp", beginTimestamp)
                .put("endTimestamp", endTimestamp)
                .put("indexType", indexType)
                .put("lastKey", lastKey)
                .put(UNIQUE, unique ? "true" : null)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param indexLastUpdateTimestamp store time of the last message that is in the index, wall-clock milliseconds; 0
     *     for none
     * @param indexLastUpdatePhyoffset the commit log offset of that message; 0 for none
     */
    public record Answer(long indexLastUpdateTimestamp, long indexLastUpdatePhyoffset) {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            FieldReader fields = new FieldReader("QUERY_MESSAGE response", ext);
            return new Answer(
                    fields.number("indexLastUpdateTimestamp", Long.MIN_VALUE, Long.MAX_VALUE),
                    fields.number("indexLastUpdatePhyoffset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("indexLastUpdateTimestamp", indexLastUpdateTimestamp)
                    .put("indexLastUpdatePhyoffset", indexLastUpdatePhyoffset)
                    .build();
        }
    }
}
