package io.pharos.client.internal;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic's route, prepared for queue selection. Queues are sorted as in Apache's clients.
 *
 * @param writable queues that accept sends now
 * @param fixedOrder the queues of the name server's {@code orderTopicConf}; empty without one
 * @param brokers by name; empty when the topic does not exist
 * @param isStatic whether it is a static topic, whose logical queues this client does not support
 * @param source as the name server has sent it
 */
public record Route(
        List<MessageQueue> writable,
        List<MessageQueue> readable,
        List<MessageQueue> fixedOrder,
        SortedMap<String, BrokerData> brokers,
        boolean isStatic,
        TopicRoute source) {
    /** No broker has the topic. */
    public static final Route MISSING = of("", new TopicRoute(List.of(), List.of(), Map.of(), null, null));

    public static Route of(String topic, TopicRoute route) {
        SortedMap<String, BrokerData> brokers = new TreeMap<>();
        route.brokers().forEach(broker -> brokers.put(broker.brokerName(), broker));
        if (route.mappings() != null && !route.mappings().isEmpty()) {
            return new Route(List.of(), List.of(), List.of(), brokers, true, route);
        }
        SortedSet<MessageQueue> writable = new TreeSet<>();
        SortedSet<MessageQueue> readable = new TreeSet<>();
        for (QueueData data : route.queues()) {
            BrokerData broker = brokers.get(data.brokerName());
            if ((data.permission() & Permission.WRITE) != 0
                    && broker != null
                    && broker.addresses().containsKey(0L)) {
                writable.addAll(queues(topic, data.brokerName(), data.writeQueues()));
            }
            if ((data.permission() & Permission.READ) != 0) {
                readable.addAll(queues(topic, data.brokerName(), data.readQueues()));
            }
        }
        List<MessageQueue> fixed = Stream.of(
                        Objects.requireNonNullElse(route.orderTopicConf(), "").split(";", -1))
                .filter(entry -> entry.matches("[^:]+:\\d{1,5}"))
                .map(entry -> entry.split(":", -1))
                .flatMap(entry -> queues(topic, entry[0], Integer.parseInt(entry[1])).stream())
                .toList();
        return new Route(List.copyOf(writable), List.copyOf(readable), fixed, brokers, false, route);
    }

    /** The first {@code count} queues of a broker group. */
    public static List<MessageQueue> queues(String topic, String broker, int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> new MessageQueue(topic, broker, id))
                .toList();
    }

    public boolean exists() {
        return !brokers.isEmpty();
    }

    /** Why the topic cannot be used at all; null when it can. */
    public @Nullable PharosException problem(String topic) {
        if (isStatic) {
            return new InvalidArgumentException("topic [" + topic
                    + "] is a static topic, which this client does not support; use Apache's client for it");
        }
        return exists() ? null : new TopicNotFoundException(topic);
    }

    public @Nullable String master(String brokerName) {
        BrokerData broker = brokers.get(brokerName);
        return broker == null ? null : broker.addresses().get(0L);
    }

    /** The master's address, or a slave's while there is no master. */
    public @Nullable String masterOrSlave(String brokerName) {
        BrokerData broker = brokers.get(brokerName);
        return broker == null || broker.addresses().isEmpty()
                ? null
                : broker.addresses().get(broker.addresses().firstKey());
    }

    /** Of masters and slaves, sorted by broker name and id. */
    public List<String> addresses() {
        return brokers.values().stream()
                .flatMap(broker -> broker.addresses().values().stream())
                .toList();
    }
}
