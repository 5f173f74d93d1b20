package io.pharos.bench.subject;

import io.pharos.bench.load.Rotation;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Kafka nodes in KRaft mode on loopback, with the JVM options of Kafka's start script. The first is the controller too. */
public final class KafkaSystem implements MessagingSystem {
    private final Path home = Files.createTempDirectory("bench-kafka-");
    private final String address = "127.0.0.1:" + Machine.freePort();
    private final String classPath;
    private final List<Process> nodes = new ArrayList<>();

    public KafkaSystem(String classPath) throws IOException {
        this(classPath, 1);
    }

    /** Each node has a copy of every partition. */
    public KafkaSystem(String classPath, int copies) throws IOException {
        this(classPath, copies, List.of());
    }

    /** {@code settings} are further lines of each node's configuration. */
    public KafkaSystem(String classPath, int copies, List<String> settings) throws IOException {
        this.classPath = classPath;
        String controller = "127.0.0.1:" + Machine.freePort();
        String cluster = Uuid.randomUuid().toString();
        for (int id = 1; id <= copies; id++) {
            String listeners = id == 1 ? address + ",CONTROLLER://" + controller : "127.0.0.1:" + Machine.freePort();
            Files.write(
                    config(id),
                    List.of(
                            id == 1 ? "process.roles=broker,controller" : "process.roles=broker",
                            "node.id=" + id,
                            "controller.quorum.voters=1@" + controller,
                            "listeners=PLAINTEXT://" + listeners,
                            "controller.listener.names=CONTROLLER",
                            "offsets.topic.replication.factor=1",
                            "group.initial.rebalance.delay.ms=0",
                            "log.dirs=" + (id == 1 ? store() : home.resolve("logs" + id))));
            Files.write(config(id), settings, StandardOpenOption.APPEND);
            Processes.run(Processes.java(
                    List.of(),
                    classPath,
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    cluster,
                    "-c",
                    config(id).toString()));
            nodes.add(start(id));
        }
        awaitNodes();
    }

    private Path config(int id) {
        return home.resolve("server" + id + ".properties");
    }

    private Process start(int id) throws IOException {
        List<String> options = List.of(
                "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35");
        List<String> command =
                Processes.java(options, classPath, "kafka.Kafka", config(id).toString());
        return Processes.server(command, home.resolve("out" + id + ".log")).start();
    }

    private void awaitNodes() throws IOException {
        long start = System.nanoTime();
        try (Admin admin = Admin.create(settings(address, Map.of()))) {
            while (admin.describeCluster()
                            .nodes()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .join()
                            .size()
                    < nodes.size()) {
                Machine.requireInTime(start, "Kafka's nodes did not start; see " + home);
                Machine.pause(Duration.ofMillis(50));
            }
        }
    }

    @Override
    public long restartCold() throws IOException {
        nodes.get(0).destroy();
        nodes.get(0).onExit().join();
        Machine.evict(store());
        long startNanos = System.nanoTime();
        nodes.set(0, start(1));
        awaitNodes();
        return startNanos;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public String label() {
        return "Kafka";
    }

    @Override
    public List<Long> serverPids() {
        return nodes.stream().map(Process::pid).toList();
    }

    @Override
    public Path store() {
        return home.resolve("logs");
    }

    @Override
    public void createTopics(List<String> topics) throws IOException {
        createTopics(topics, QUEUES);
    }

    public void createTopics(List<String> topics, int partitions) throws IOException {
        try (Admin admin = Admin.create(settings(address, Map.of()))) {
            admin.createTopics(topics.stream()
                            .map(topic -> new NewTopic(topic, partitions, (short) nodes.size()))
                            .toList())
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            // The response precedes the creation of the partitions' logs, which this request waits for.
            Machine.pause(Duration.ofSeconds(1));
            admin.listOffsets(topics.stream()
                            .flatMap(topic ->
                                    IntStream.range(0, partitions).mapToObj(id -> new TopicPartition(topic, id)))
                            .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest())))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
    }

    @Override
    public Sender sender(List<String> topics, List<String> keys) {
        return sender(address, topics, keys, Map.of());
    }

    @Override
    public Sender compressingSender(String topic) {
        return sender(topic, Map.of("compression.type", "lz4"));
    }

    public Sender sender(String topic, Map<String, Object> overrides) {
        return sender(address, List.of(topic), List.of(), overrides);
    }

    public static Sender sender(String address, List<String> topics, List<String> keys, Map<String, Object> overrides) {
        KafkaProducer<String, byte[]> producer =
                new KafkaProducer<>(settings(address, overrides), new StringSerializer(), new ByteArraySerializer());
        topics.forEach(producer::partitionsFor);
        Rotation<String> nextTopic = new Rotation<>(topics);
        Rotation<String> nextKey = new Rotation<>(keys);
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                var unused = producer.send(
                        new ProducerRecord<>(nextTopic.next(), keys.isEmpty() ? null : nextKey.next(), body),
                        (metadata, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Receiver receiver(String topic, String group) {
        return receiver(address, topic, group);
    }

    public static Receiver receiver(String address, String topic, String group) {
        KafkaConsumer<byte[], byte[]> consumer =
                consumer(address, Map.of("group.id", group, "auto.offset.reset", "earliest"));
        consumer.subscribe(List.of(topic));
        return receiver(consumer);
    }

    /** Kafka's consumer fetches nothing before its first poll. */
    @Override
    public Receiver assigningReceiver(String topic) {
        return assigningReceiver(address, topic);
    }

    public static Receiver assigningReceiver(String address, String topic) {
        KafkaConsumer<byte[], byte[]> consumer = consumer(address, Map.of("auto.offset.reset", "earliest"));
        consumer.assign(consumer.partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList());
        return receiver(consumer);
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String address, Map<String, Object> overrides) {
        return new KafkaConsumer<>(
                settings(address, overrides), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static Receiver receiver(KafkaConsumer<byte[], byte[]> consumer) {
        return new Receiver() {
            @Override
            public int poll(Duration timeout, Consumer<byte[]> bodies) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
                records.forEach(record -> bodies.accept(record.value()));
                return records.count();
            }

            @Override
            public void close() {
                // Otherwise it waits half a second for its last fetch, which would be a pause in a catch-up.
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        };
    }

    private static Map<String, Object> settings(String address, Map<String, Object> overrides) {
        Map<String, Object> all = new HashMap<>(overrides);
        all.put("bootstrap.servers", address);
        return all;
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(Processes::kill);
        Machine.deleteTree(home);
    }
}
