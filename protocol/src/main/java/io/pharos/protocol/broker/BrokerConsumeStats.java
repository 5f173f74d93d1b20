package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestFailed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The consumer progress of all groups: the response to GET_BROKER_CONSUME_STATS (317). Immutable. Source: Apache
 * RocketMQ's {@code ConsumeStatsList}.
 *
 * @param groups the progress by group, with one element per topic
 * @param brokerAddr of the responding broker; null if absent
 * @param totalLag messages not yet consumed
 * @param totalInFlight messages pulled but not yet consumed
 */
public record BrokerConsumeStats(
        SortedMap<String, List<ConsumeStats>> groups,
        @Nullable String brokerAddr,
        long totalLag,
        long totalInFlight) {

    public BrokerConsumeStats {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    /** On the wire, each group has a map of its own. */
    private record Body(
            List<Map<String, List<ConsumeStats>>> consumeStatsList,
            @Nullable String brokerAddr,
            long totalDiff,
            long totalInflightDiff) {}

    public byte[] encode() {
        List<Map<String, List<ConsumeStats>>> list = new ArrayList<>();
        groups.forEach((group, topics) -> list.add(Map.of(group, topics)));
        return ApacheJson.MAPPER.encode(new Body(list, brokerAddr, totalLag, totalInFlight));
    }

    /**
     * Decodes a body.
     *
     * @throws RequestFailed if the body is malformed
     */
    public static BrokerConsumeStats decode(ByteBuffer body) {
        Body read = ApacheJson.decodeWithQueueKeys("broker consume stats", body, Body.class);
        TreeMap<String, List<ConsumeStats>> groups = new TreeMap<>();
        read.consumeStatsList.forEach(groups::putAll);
        return new BrokerConsumeStats(groups, read.brokerAddr, read.totalDiff, read.totalInflightDiff);
    }
}
