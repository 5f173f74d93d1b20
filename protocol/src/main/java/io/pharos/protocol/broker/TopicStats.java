package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The offset ranges of a topic's queues: the response to GET_TOPIC_STATS_INFO (202). Immutable. Source: Apache
 * RocketMQ's {@code TopicStatsTable}.
 *
 * @param queues by queue
 * @param putTps messages stored per second
 */
public record TopicStats(
        @Field("offsetTable") SortedMap<MessageQueue, Ends> queues,
        @Field("topicPutTps") double putTps) {

    public TopicStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static TopicStats decode(ByteBuffer body) {
        return ApacheJson.decodeWithQueueKeys("topic stats", body, TopicStats.class);
    }

    /**
     * The offset range of a queue. Source: Apache RocketMQ's {@code TopicOffset}.
     *
     * @param min offset of the oldest message
     * @param max offset of the next message to be stored
     * @param lastUpdateMillis when the newest message was stored; 0 when there never was one, -1 if unknown
     */
    public record Ends(
            @Field("minOffset") long min,
            @Field("maxOffset") long max,
            @Field("lastUpdateTimestamp") long lastUpdateMillis) {}
}
