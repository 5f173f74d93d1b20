package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The consumer progress of a group: the response to GET_CONSUME_STATS (208), and part of the response to 317.
 * Immutable. Source: Apache RocketMQ's {@code ConsumeStats}.
 *
 * @param queues by queue
 * @param consumeTps messages delivered to the group per second
 */
public record ConsumeStats(@Field("offsetTable") SortedMap<MessageQueue, Progress> queues, double consumeTps) {

    public ConsumeStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    /** Messages that the group has not consumed, over all queues. */
    public long lag() {
        return queues.values().stream()
                .mapToLong(progress -> progress.brokerOffset - progress.consumerOffset)
                .sum();
    }

    /** Messages that the group has pulled but not yet consumed, over all queues. */
    public long inFlight() {
        return queues.values().stream()
                .mapToLong(progress -> progress.pullOffset - progress.consumerOffset)
                .sum();
    }

    public byte[] encode() {
        return ApacheJson.MAPPER.encode(this);
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static ConsumeStats decode(ByteBuffer body) {
        return ApacheJson.decodeWithQueueKeys("consume stats", body, ConsumeStats.class);
    }

    /**
     * The progress of the group in one queue. Source: Apache RocketMQ's {@code OffsetWrapper}.
     *
     * @param brokerOffset of the next message to be stored
     * @param consumerOffset of the next message to consume
     * @param pullOffset of the next message to pull
     * @param lastMillis the store time of the newest consumed message; 0 if unknown
     */
    public record Progress(
            long brokerOffset,
            long consumerOffset,
            long pullOffset,
            @Field("lastTimestamp") long lastMillis) {}
}
