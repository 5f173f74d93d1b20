package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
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
        int queueId,
        long index,
        int count,
        @Nullable String consumerGroup) implements Request {
    public static final RequestSpec<QueryConsumeQueue> SPEC =
            new RequestSpec<>(321, "QUERY_CONSUME_QUEUE", QueryConsumeQueue::decode);

    private static QueryConsumeQueue decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_CONSUME_QUEUE", command.ext());
        return new QueryConsumeQueue(
                fields.text("topic"),
                (int) fields.number("queueId", 0, Integer.MAX_VALUE),
                fields.number("index", Long.MIN_VALUE, Long.MAX_VALUE),
                (int) fields.number("count", Integer.MIN_VALUE, Integer.MAX_VALUE),
                fields.optionalText("consumerGroup"));
    }

    @Override
    public RequestSpec<QueryConsumeQueue> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("queueId", queueId)
                .put("index", index)
                .put("count", count)
                .put("consumerGroup", consumerGroup)
                .build();
    }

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
            @Nullable Subscription subscription, @Nullable String filterData, List<Entry> entries, long max, long min) {
        public Answer {
            entries = List.copyOf(entries);
        }

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                if (filterData != null) {
                    json.writeStringField("filterData", filterData);
                }
                json.writeNumberField("maxQueueIndex", max);
                json.writeNumberField("minQueueIndex", min);
                json.writeArrayFieldStart("queueData");
                for (Entry entry : entries) {
                    json.writeStartObject();
                    json.writeBooleanField("eval", entry.selected);
                    if (entry.note != null) {
                        json.writeStringField("msg", entry.note);
                    }
                    json.writeNumberField("physicOffset", entry.physicalOffset);
                    json.writeNumberField("physicSize", entry.size);
                    json.writeNumberField("tagsCode", entry.tagsCode);
                    json.writeEndObject();
                }
                json.writeEndArray();
                if (subscription != null) {
                    json.writeFieldName("subscriptionData");
                    subscription.write(json);
                }
                json.writeEndObject();
            });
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
            long physicalOffset,
            int size,
            long tagsCode,
            boolean selected,
            @Nullable String note) {}
}
