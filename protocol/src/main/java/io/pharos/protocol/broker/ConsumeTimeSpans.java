package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The time ranges of queues: the response to QUERY_CONSUME_TIME_SPAN (303). Immutable. Source: Apache RocketMQ's
 * {@code QueryConsumeTimeSpanBody}. Its spans also carry the times as strings, which readers derive themselves.
 *
 * @param spans one per queue
 */
public record ConsumeTimeSpans(@Field("consumeTimeSpanSet") List<Span> spans) {

    public ConsumeTimeSpans {
        spans = List.copyOf(spans);
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumeTimeSpans decode(ByteBuffer body) {
        return ApacheJson.MAPPER.decode("consume time spans", body, ConsumeTimeSpans.class);
    }

    /**
     * The times of a queue in epoch milliseconds, or -1 if unknown. Source: Apache RocketMQ's {@code QueueTimeSpan}.
     *
     * @param minMillis the store time of the oldest message
     * @param maxMillis the store time of the newest message
     * @param consumeMillis the store time of the newest consumed message
     * @param delayMillis how long the group's next message has been waiting; 0 if there is none
     */
    public record Span(
            @Field("messageQueue") MessageQueue queue,
            @Field("minTimeStamp") long minMillis,
            @Field("maxTimeStamp") long maxMillis,
            @Field("consumeTimeStamp") long consumeMillis,
            @Field("delayTime") long delayMillis) {}
}
