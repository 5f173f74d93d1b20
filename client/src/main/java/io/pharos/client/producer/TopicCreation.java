package io.pharos.client.producer;

import io.pharos.client.internal.Route;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The route of a topic that sends create. A broker creates it with its first message, so the brokers of the template topic
 * stay in the route until each has the topic itself. Ordering keys then keep their queues. Not thread-safe.
 */
final class TopicCreation {
    private final String topic;
    private final Set<String> pendingBrokers = new HashSet<>();
    private Route actual = Route.MISSING;
    private Route template = Route.MISSING;

    TopicCreation(String topic) {
        this.topic = topic;
    }

    boolean topicExists() {
        return actual.exists();
    }

    /** Returns the route to send by. */
    Route routeChanged(Route route) {
        actual = route;
        pendingBrokers.removeAll(route.brokers().keySet());
        return merged();
    }

    /** Returns the route to send by. */
    Route templateChanged(Route route) {
        template = route;
        if (!topicExists()) {
            pendingBrokers.addAll(route.brokers().keySet());
        }
        return merged();
    }

    private Route merged() {
        if (pendingBrokers.isEmpty()) {
            return actual;
        }
        SortedMap<String, BrokerData> brokers = new TreeMap<>(template.brokers());
        brokers.keySet().retainAll(pendingBrokers);
        brokers.putAll(actual.brokers());
        TopicRoute route = actual.source();
        Stream<QueueData> future = template.source().queues().stream()
                .filter(queues -> pendingBrokers.contains(queues.brokerName()))
                .map(queues -> new QueueData(
                        queues.brokerName(),
                        0,
                        Math.min(queues.writeQueues(), Batch.NEW_TOPIC_QUEUES),
                        queues.permission(),
                        0));
        return Route.of(
                topic,
                new TopicRoute(
                        List.copyOf(brokers.values()),
                        Stream.concat(route.queues().stream(), future).toList(),
                        route.filterServers(),
                        route.orderTopicConf(),
                        route.mappings(),
                        route.reservedQueues(),
                        route.closedBrokers()));
    }
}
