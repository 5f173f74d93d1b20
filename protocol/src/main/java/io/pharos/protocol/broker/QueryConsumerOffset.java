package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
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
        @Field(min = 0) int queueId,
        @Nullable Boolean setZeroIfNotFound) implements HeaderRequest {
    public static final RequestSpec<QueryConsumerOffset> SPEC =
            HeaderMapper.spec(14, "QUERY_CONSUMER_OFFSET", QueryConsumerOffset.class);

    /** A field of a Pharos broker's response 22: the queue's first message that is newer than the group's first subscription. */
    public static final String ADDED_QUEUE_OFFSET = "pharosAddedQueueOffset";

    /**
     * Fields of the response.
     *
     * @param offset of the next message to consume
     */
    public record Answer(long offset) implements HeaderFields {
        /** Decodes the response header. Throws if a field is missing. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("QUERY_CONSUMER_OFFSET response", ext, Answer.class);
        }
    }
}
