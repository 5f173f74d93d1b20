package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_CONSUME_QUEUE (321): the entries of a consume queue, as {@code mqadmin queryCq} shows them.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 when there is no such queue. Source: Apache RocketMQ's
 * {@code QueryConsumeQueueRequestHeader}.
 *
 * @param topic not blank
 * @param queueId 0 or more
 * @param index offset of the first entry to return
 * @param count the number of entries to return
 * @param consumerGroup the group whose subscription to include; null or empty for none
 */
public record QueryConsumeQueue(
        String topic,
        @Field(min = 0) int queueId,
        long index,
        int count,
        @Nullable String consumerGroup) implements HeaderRequest {
    public static final RequestSpec<QueryConsumeQueue> SPEC =
            HeaderMapper.spec(321, "QUERY_CONSUME_QUEUE", QueryConsumeQueue.class);

    /**
     * Body of the response. Immutable. Source: Apache RocketMQ's {@code QueryConsumeQueueResponseBody}.
     *
     * @param subscription of the group; null if none was requested or the group has none
     * @param filterData further details of the group's filter; null for none
     * @param entries starting at the requested index
     * @param max the offset after the last entry
     * @param min offset of the first entry
     */
    public record Answer(
            @Field("subscriptionData") @Nullable Subscription subscription,
            @Nullable String filterData,
            @Field("queueData") List<Entry> entries,
            @Field("maxQueueIndex") long max,
            @Field("minQueueIndex") long min) {
        public Answer {
            entries = List.copyOf(entries);
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }
    }

    /**
     * A consume queue entry. Source: Apache RocketMQ's {@code ConsumeQueueData}.
     *
     * @param physicalOffset of the message in the log
     * @param size of its record, in bytes
     * @param tagsCode as stored in the queue
     * @param selected whether the requested subscription matches the entry
     * @param note a human-readable remark; null for none
     */
    public record Entry(
            @Field("physicOffset") long physicalOffset,
            @Field("physicSize") int size,
            long tagsCode,
            @Field("eval") boolean selected,
            @Field("msg") @Nullable String note) {}
}
