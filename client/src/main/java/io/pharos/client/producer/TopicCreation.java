package io.pharos.client.producer;

import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.BrokerData;
import java.util.HashSet;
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
        SortedMap<String, BrokerData> brokers = new TreeMap<>(template.brokers());
        brokers.keySet().retainAll(pendingBrokers);
        brokers.putAll(actual.brokers());
        Stream<MessageQueue> future = template.writable().stream()
                .filter(queue ->
                        pendingBrokers.contains(queue.brokerName()) && queue.queueId() < Batch.NEW_TOPIC_QUEUES)
                .map(queue -> new MessageQueue(topic, queue.brokerName(), queue.queueId()));
        return new Route(
                Stream.concat(actual.writable().stream(), future).sorted().toList(),
                actual.readable(),
                actual.fixedOrder(),
                brokers,
                actual.isStatic());
    }
}
