package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_CONSUMER_OFFSET (14): the consumer offset of a group in a queue.
 *
 * <p>Responses: 0 with an {@link Answer}, or 22 when the group has no offset there. Source: Apache RocketMQ's
 * {@code QueryConsumerOffsetRequestHeader}.
 *
 * @param consumerGroup not blank
 * @param topic not blank
 * @param queueId 0 or more
 * @param setZeroIfNotFound applies to a group without an offset. If false, the response code is 22. If true or null,
 *     the offset is 0, provided that nothing was deleted from the queue and its first message is still in memory
 */
public record QueryConsumerOffset(
        String consumerGroup,
        String topic,
        int queueId,
        @Nullable Boolean setZeroIfNotFound) implements Request {
    public static final RequestSpec<QueryConsumerOffset> SPEC =
            new RequestSpec<>(14, "QUERY_CONSUMER_OFFSET", QueryConsumerOffset::decode);

    /** A field of a Pharos broker's response 22: the queue's first message that is newer than the group's first subscription. */
    public static final String ADDED_QUEUE_OFFSET = "pharosAddedQueueOffset";

    private static QueryConsumerOffset decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_CONSUMER_OFFSET", command.ext());
        return new QueryConsumerOffset(
                fields.text("consumerGroup"),
                fields.text("topic"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                fields.optionalFlag("setZeroIfNotFound"));
    }

    @Override
    public RequestSpec<QueryConsumerOffset> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", consumerGroup)
                .put("topic", topic)
                .put("queueId", queueId)
                .put("setZeroIfNotFound", setZeroIfNotFound)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param offset of the next message to consume
     */
    public record Answer(long offset) {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return new Answer(new FieldReader("QUERY_CONSUMER_OFFSET response", ext)
                    .number("offset", Long.MIN_VALUE, Long.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("offset", Long.toString(offset));
        }
    }
}
