package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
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

        @Field(value = "_UNIQUE_KEY_QUERY", omitEmpty = true)
        boolean unique)
        implements HeaderRequest {
    public static final RequestSpec<QueryMessage> SPEC = HeaderMapper.spec(12, "QUERY_MESSAGE", QueryMessage.class);

    /** Index type of tags. */
    public static final String TAG = "T";

    /**
     * Fields of the response.
     *
     * @param indexLastUpdateTimestamp store time of the last message that is in the index, wall-clock milliseconds; 0
     *     for none
     * @param indexLastUpdatePhyoffset the commit log offset of that message; 0 for none
     */
    public record Answer(long indexLastUpdateTimestamp, long indexLastUpdatePhyoffset) implements HeaderFields {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("QUERY_MESSAGE response", ext, Answer.class);
        }
    }
}
