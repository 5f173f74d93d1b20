package io.pharos.protocol.route;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The response to a route query (Apache RocketMQ's {@code TopicRouteData}). Deeply immutable.
 *
 * @param brokers groups that have the topic
 * @param queues the topic's queues on each of them
 * @param filterServers broker address to filter-server addresses; usually empty
 * @param orderTopicConf {@code broker:queues;broker:queues}, null for none
 * @param mappings broker name to static mapping; null when the topic is not static
 * @param reservedQueues an extension: by broker name, the number of queues that keep their ordering keys although the group is
 *     absent, unresponsive or without a master; 0 if such a group has given up its keys
 * @param closedBrokers an extension: the absent groups that have no keys, but still belong to the cluster and have the topic's messages
 */
public record TopicRoute(
        List<BrokerData> brokers,
        List<QueueData> queues,
        Map<String, List<String>> filterServers,
        @Nullable String orderTopicConf,
        @Nullable Map<String, QueueMapping> mappings,
        Map<String, Integer> reservedQueues,
        Set<String> closedBrokers) {
    public TopicRoute {
        brokers = List.copyOf(brokers);
        queues = List.copyOf(queues);
        filterServers = Map.copyOf(filterServers);
        mappings = mappings == null ? null : Map.copyOf(mappings);
        reservedQueues = Map.copyOf(reservedQueues);
        closedBrokers = Set.copyOf(closedBrokers);
    }

    /** A route without closed groups. */
    public TopicRoute(
            List<BrokerData> brokers,
            List<QueueData> queues,
            Map<String, List<String>> filterServers,
            @Nullable String orderTopicConf,
            @Nullable Map<String, QueueMapping> mappings,
            Map<String, Integer> reservedQueues) {
        this(brokers, queues, filterServers, orderTopicConf, mappings, reservedQueues, Set.of());
    }

    /** A route without reserved queues. */
    public TopicRoute(
            List<BrokerData> brokers,
            List<QueueData> queues,
            Map<String, List<String>> filterServers,
            @Nullable String orderTopicConf,
            @Nullable Map<String, QueueMapping> mappings) {
        this(brokers, queues, filterServers, orderTopicConf, mappings, Map.of());
    }
}
