package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.message.MessageRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plain and ordered messages from the Pharos client, and optionally from Apache's. No send may fail. */
final class MixedLoad implements AutoCloseable {
    private static final int APACHE_KEYS = 7;

    private final Inspector inspector;
    private final PharosClient client;
    private final Map<String, Load> loads = new HashMap<>();
    private final Deliveries deliveries = new Deliveries();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong longestNanos = new AtomicLong();
    private final Map<String, Integer> orderedKeys = new HashMap<>();
    private final Map<String, Long> lastUnordered = new HashMap<>();
    private final Map<String, Integer> resized = new HashMap<>();
    private Runnable collect = () -> {};
    private Supplier<List<Receiver.Consumed>> consumedInOrder = List::of;
    private Consumer<String> apacheNameServers = addresses -> {};

    MixedLoad(Inspector inspector, String nameServers) {
        this(inspector, PharosClient.connect(nameServers));
    }

    MixedLoad(Inspector inspector, PharosClient client) {
        this.inspector = inspector;
        inspector.createTopic("ours");
        inspector.createTopic("ours-ordered");
        orderedKeys.put("ours-ordered", 1);
        this.client = client;
        Producer producer = client.producer()
                .group("ours")
                .sendTimeout(Duration.ofSeconds(30))
                .start();
        var unused = client.consumer("ours")
                .subscribe("ours")
                .subscribe("ours-ordered")
                .startFrom(StartPosition.EARLIEST)
                .listen(message -> deliveries.receive(message.topic() + " " + new String(message.body(), UTF_8)));
        for (String topic : List.of("ours", "ours-ordered")) {
            repeat(topic, number -> {
                Message message = Message.of(topic, Long.toString(number));
                long start = System.nanoTime();
                producer.send(topic.equals("ours") ? message : message.withOrderingKey("key"));
                longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
            });
        }
    }

    /**
     * Adds Apache's remoting and gRPC clients, with their default route refresh of 30 s. All given name servers must be
     * running, because Apache's consumer fails to start if the one that it picks is down.
     */
    void addApacheClients(Lab lab, String nameServers, String grpcEndpoints, String... grpcOptions) {
        List.of("apache", "apache-ordered", "grpc").forEach(inspector::createTopic);
        inspector.createTopic("grpc-ordered", Map.of("message.type", "FIFO"));
        orderedKeys.putAll(Map.of("apache-ordered", APACHE_KEYS, "grpc-ordered", 1));
        Receiver receiver = lab.receiver(Release.V5_5_0, nameServers);
        Sender sender = lab.sender(Release.V5_5_0, nameServers, "apache", 30_000);
        awaitRoute(sender, "apache");
        awaitRoute(sender, "apache-ordered");
        GrpcClient grpc = Inspector.eventually("a gRPC send")
                .until(
                        () -> {
                            GrpcClient started = new PopPeers(lab)
                                    .java(
                                            grpcEndpoints,
                                            Stream.concat(Stream.of(PopPeers.LONG_TIMEOUT), Stream.of(grpcOptions))
                                                    .toArray(String[]::new));
                            started.send("grpc", "0", "tag");
                            return started;
                        },
                        started -> true);
        receiver.start("reader", "orderly", "apache", "apache", "apache-ordered", "grpc-ordered");
        Inspector.eventually("the push consumer").untilAsserted(() -> grpc.push("grpc", "grpc"));
        repeat("apache", number -> order(sender, () -> sender.send("sync", "apache", (int) number, 1)));
        repeat(
                "apache-ordered",
                number -> order(sender, () -> sender.send("ordered", "apache-ordered", (int) number, 1)));
        repeat("grpc", number -> order(grpc, () -> grpc.send("grpc", Long.toString(number), "tag")));
        repeat(
                "grpc-ordered",
                number -> order(grpc, () -> grpc.sendFifo("grpc-ordered", Long.toString(number), "key")));
        apacheNameServers = addresses -> {
            sender.setNameServers(addresses);
            receiver.setNameServers("reader", addresses);
        };
        consumedInOrder = () -> receiver.consumed("reader");
        collect = () -> {
            sender.sent().stream()
                    .filter(sent -> !sent.ok() && !sent.body().equals("0"))
                    .map(Object::toString)
                    .filter(text -> !failures.contains(text))
                    .forEach(failures::add);
            receiver.consumed("reader").forEach(message -> deliveries.receive(message.topic() + " " + message.body()));
            order(
                    grpc,
                    () -> grpc.pushed("grpc")
                            .forEach(text -> deliveries.receive("grpc " + text.substring(0, text.indexOf('|')))));
        };
    }

    /** Replaces the name servers of Apache's remoting clients. */
    void setApacheNameServers(String addresses) {
        apacheNameServers.accept(addresses);
    }

    /** The gRPC messages that have been sent so far must still be delivered, but may be in any queue. */
    void checkGrpcOrderFromNow() {
        lastUnordered.put("grpc-ordered", loads.get("grpc-ordered").acknowledged());
    }

    /** The keys of this topic must change their queues, and still be consumed in order. */
    void expectMovedKeys(String topic, int queues) {
        resized.put(topic, queues);
    }

    /** Sends message 0 until it is stored, because a new topic reaches the name servers after its creation. */
    private static void awaitRoute(Sender sender, String topic) {
        Inspector.eventually("a route for " + topic).until(() -> {
            sender.send("ordered", topic, 0, 1);
            return sender.sent().stream()
                    .anyMatch(sent -> sent.ok() && sent.topic().equals(topic));
        });
    }

    /** A client's process takes one order at a time. */
    private static void order(Object process, Runnable order) {
        synchronized (process) {
            order.run();
        }
    }

    private void repeat(String topic, LongConsumer send) {
        Load load = new SteppedLoad(Duration.ofMillis(50)) {
            @Override
            void step(long number) {
                try {
                    send.accept(number);
                    deliveries.expect(topic + " " + number);
                } catch (RuntimeException | AssertionError failure) {
                    failures.add(Instant.now() + " " + topic + " " + number + ": " + failure);
                }
            }

            @Override
            public void assertDelivered() {
                deliveries.check();
            }
        };
        loads.put(topic, load);
        load.resume();
        Inspector.eventually("sends to " + topic).until(() -> load.acknowledged() > 5);
    }

    /** The Pharos client's longest send since the last call. */
    Duration longestSend() {
        return Duration.ofNanos(longestNanos.getAndSet(0));
    }

    long sends() {
        return loads.values().stream().mapToLong(Load::acknowledged).sum();
    }

    List<String> failures() {
        collect.run();
        return List.copyOf(failures);
    }

    /** Stops sending, and checks the deliveries and the order in the logs of one replica of each group. */
    void verify(List<String> brokers) throws InterruptedException {
        for (Load load : loads.values()) {
            load.pause();
        }
        assertThat(failures()).isEmpty();
        Inspector.eventually("all deliveries").untilAsserted(() -> {
            collect.run();
            deliveries.check();
        });
        orderedKeys.forEach((topic, keys) -> {
            assertThat(consumedInOrder.get().stream()
                            .filter(message -> message.topic().equals(topic))
                            .map(message -> Long.parseLong(message.body().strip()))
                            .filter(number -> number > lastUnordered.getOrDefault(topic, -1L))
                            .distinct()
                            .collect(Collectors.groupingBy(number -> number % keys))
                            .values())
                    .as("first deliveries of " + topic)
                    .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
            Map<Long, Map<String, LongSummaryStatistics>> queues = new HashMap<>();
            Map<Long, Set<Long>> numbers = new HashMap<>();
            int queueCount = resized.getOrDefault(topic, Inspector.QUEUES);
            for (String broker : brokers) {
                for (MessageRecord record : inspector.records(broker, topic, queueCount)) {
                    long number = Long.parseLong(
                            UTF_8.decode(record.body()).toString().strip());
                    if (number <= lastUnordered.getOrDefault(topic, -1L)) {
                        continue;
                    }
                    queues.computeIfAbsent(number % keys, key -> new HashMap<>())
                            .computeIfAbsent(broker + "/" + record.queueId(), queue -> new LongSummaryStatistics())
                            .accept(number);
                    numbers.computeIfAbsent(number % keys, key -> new LinkedHashSet<>())
                            .add(number);
                }
            }
            if (resized.containsKey(topic)) {
                assertThat(queues.values()).as(topic).hasSize(keys).anyMatch(used -> used.size() > 1);
                return;
            }
            assertThat(queues.values())
                    .as(topic)
                    .hasSize(keys)
                    .allSatisfy(used -> assertThat(used).hasSize(1));
            assertThat(numbers.values())
                    .as(topic)
                    .allSatisfy(stored -> assertThat(List.copyOf(stored)).isSorted());
        });
    }

    @Override
    public void close() {
        loads.values().forEach(Load::close);
        client.close();
    }
}
