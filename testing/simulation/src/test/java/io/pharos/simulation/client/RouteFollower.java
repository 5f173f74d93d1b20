package io.pharos.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.simulation.scenario.Names;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stand-ins for the keyed producers that cannot run in the simulation. They only follow routes. */
enum RouteFollower {
    /** Apache's client for Go 2.1.2. It never gets the order configuration, reverses the groups, and takes the remainder of an FNV-1a hash. */
    GO(30, 1) {
        @Override
        MessageQueue select(TopicRoute route, String topic, String key) {
            int hash = 0x811c9dc5;
            for (byte value : key.getBytes(UTF_8)) {
                hash = (hash ^ (value & 0xff)) * 0x01000193;
            }
            List<String> groups =
                    route.queues().stream().map(QueueData::brokerName).toList();
            List<MessageQueue> queues = writableQueues(route, topic)
                    .sorted(Comparator.comparingInt(queue -> -groups.indexOf(queue.brokerName())))
                    .toList();
            return queues.get(Integer.remainderUnsigned(hash, queues.size()));
        }
    },

    /**
     * Apache's proxy 5.5.0 for gRPC clients. It sorts the order configuration, drops its repeats, and takes a jump hash. It has
     * six connections to a broker, uses the topic's name as the producer group, and adds the client's host to each message.
     */
    PROXY(20, 6) {
        @Override
        void send(RawClient raw, String address, MessageQueue queue, String properties, String body) {
            String bornHost = "__BORNHOST\u0001shop\u0002";
            raw.send(address, queue.topic(), queue.topic(), queue.queueId(), properties + bornHost, body);
        }

        @Override
        MessageQueue select(TopicRoute route, String topic, String key) {
            String order = route.orderTopicConf();
            List<MessageQueue> queues = (order == null || order.isEmpty()
                            ? writableQueues(route, topic)
                            : Stream.of(order.split(";", -1))
                                    .map(item -> item.split(":", -1))
                                    .flatMap(item -> queues(topic, item[0], Integer.parseInt(item[1]))))
                    .distinct()
                    .sorted()
                    .toList();
            return queues.get(Hashing.consistentHash(key.hashCode(), queues.size()));
        }
    };

    private static final int WRITABLE = 2;

    private final int refreshSeconds;
    private final int connections;

    RouteFollower(int refreshSeconds, int connections) {
        this.connections = connections;
        this.refreshSeconds = refreshSeconds;
    }

    abstract MessageQueue select(TopicRoute route, String topic, String key);

    void send(RawClient raw, String address, MessageQueue queue, String properties, String body) {
        raw.send(address, "producers", queue.topic(), queue.queueId(), properties, body);
    }

    void sendWithKeys(Client client) {
        List<RawClient> pool = Stream.generate(() -> client.keep(new RawClient(
                        client.site.cluster.nameServerAddresses(), Names.APPLICATION_USER, Duration.ofSeconds(3))))
                .limit(connections)
                .toList();
        RawClient raw = pool.get(0);
        AtomicReference<TopicRoute> route =
                new AtomicReference<>(raw.route(Names.ORDERS).orElseThrow());
        // The longest pause is one and a half times the mean.
        client.repeat(refreshSeconds / 1.5, () -> raw.route(Names.ORDERS).ifPresent(route::set));
        client.sendWithKeys(send -> {
            MessageQueue queue = select(route.get(), send.topic, send.key);
            String address = master(route.get(), queue.brokerName()).orElseThrow();
            send(
                    pool.get(send.id % connections),
                    address,
                    queue,
                    "__SHARDINGKEY\u0001" + send.key + "\u0002",
                    send.body());
            client.history.sent(send, queue);
        });
    }

    static Stream<MessageQueue> writableQueues(TopicRoute route, String topic) {
        return route.queues().stream()
                .filter(data -> (data.permission() & WRITABLE) != 0
                        && master(route, data.brokerName()).isPresent())
                .flatMap(data -> queues(topic, data.brokerName(), data.writeQueues()));
    }

    private static Stream<MessageQueue> queues(String topic, String group, int count) {
        return IntStream.range(0, count).mapToObj(id -> new MessageQueue(topic, group, id));
    }

    private static Optional<String> master(TopicRoute route, String group) {
        return route.brokers().stream()
                .filter(broker -> broker.brokerName().equals(group))
                .map(BrokerData::addresses)
                .flatMap(addresses -> Stream.ofNullable(addresses.get(0L)))
                .findFirst();
    }
}
