package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import org.jspecify.annotations.Nullable;

/**
 * SEARCH_OFFSET_BY_TIMESTAMP (29): the offset of a queue at a time.
 *
 * <p>Responses: 0 with an {@link Answer}; an unknown queue has 0. Source: Apache RocketMQ's
 * {@code SearchOffsetRequestHeader} and {@code BoundaryType}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 * @param timestamp wall-clock milliseconds
 * @param lower true (the default) for the first message at or after the time, false for the last message at or before
 *     it
 * @param liteTopic a lite topic within the topic; null for none
 */
public record SearchOffsetByTimestamp(
        String topic,
        int queueId,
        long timestamp,
        boolean lower,
        @Nullable String liteTopic) implements Request {
    public static final RequestSpec<SearchOffsetByTimestamp> SPEC =
            new RequestSpec<>(29, "SEARCH_OFFSET_BY_TIMESTAMP", SearchOffsetByTimestamp::decode);

    private static SearchOffsetByTimestamp decode(Command command) {
        FieldReader fields = new FieldReader("SEARCH_OFFSET_BY_TIMESTAMP", command.ext());
        return new SearchOffsetByTimestamp(
                fields.text("topic"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                fields.number("timestamp", Long.MIN_VALUE, Long.MAX_VALUE),
                !"upper".equalsIgnoreCase(fields.optionalText("boundaryType")),
                fields.optionalText("liteTopic"));
    }

    @Override
    public RequestSpec<SearchOffsetByTimestamp> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("queueId", queueId)
                .put("timestamp", timestamp)
                .put("boundaryType", lower ? "LOWER" : "UPPER")
                .put("liteTopic", liteTopic)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param offset between the queue's minimum and maximum offsets
     */
    public record Answer(long offset) implements HeaderFields {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("SEARCH_OFFSET_BY_TIMESTAMP response", ext, Answer.class);
        }
    }
}
