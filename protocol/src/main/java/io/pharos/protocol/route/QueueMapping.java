package io.pharos.protocol.route;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The static-topic mapping of one topic on one broker (Apache RocketMQ's {@code TopicQueueMappingInfo}). Deeply
 * immutable.
 *
 * @param topic name; null when the sender left it out
 * @param scope of the mapping, usually {@code __global__}
 * @param totalQueues the number of logical queues over all brokers
 * @param brokerName the broker that hosts the physical queues ({@code bname} on the wire)
 * @param epoch of the mapping
 * @param dirty a flag of the sender, forwarded unchanged
 * @param currIdMap logical queue id to physical queue id
 */
public record QueueMapping(
        @Nullable String topic,
        @Nullable String scope,
        int totalQueues,
        @Nullable String brokerName,
        long epoch,
        boolean dirty,
        SortedMap<Integer, Integer> currIdMap) {
    public QueueMapping {
        currIdMap = Collections.unmodifiableSortedMap(new TreeMap<>((Map<Integer, Integer>) currIdMap));
    }
}
