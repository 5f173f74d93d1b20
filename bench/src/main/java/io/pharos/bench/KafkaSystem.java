package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** One Kafka node in KRaft mode on loopback, with the JVM options of Kafka's start script. */
final class KafkaSystem implements MessagingSystem {
    private final Path home = Files.createTempDirectory("bench-kafka-");
    private final String address = "127.0.0.1:" + Server.freePort();
    private final Process process;

    KafkaSystem(String classPath) throws IOException {
        String controller = "127.0.0.1:" + Server.freePort();
        String config = Files.write(
                        home.resolve("server.properties"),
                        List.of(
                                "process.roles=broker,controller",
                                "node.id=1",
                                "controller.quorum.voters=1@" + controller,
                                "listeners=PLAINTEXT://" + address + ",CONTROLLER://" + controller,
                                "controller.listener.names=CONTROLLER",
                                "offsets.topic.replication.factor=1",
                                "group.initial.rebalance.delay.ms=0",
                                "log.dirs=" + home.resolve("logs")))
                .toString();
        Server.command(
                ClientBenchmark.JAVA,
                "-cp",
                classPath,
                "kafka.tools.StorageTool",
                "format",
                "-t",
                Uuid.randomUuid().toString(),
                "-c",
                config);
        process = new ProcessBuilder(
                        ClientBenchmark.JAVA,
                        "-Xms1g",
                        "-Xmx1g",
                        "-XX:+UseG1GC",
                        "-XX:MaxGCPauseMillis=20",
                        "-XX:InitiatingHeapOccupancyPercent=35",
                        "-cp",
                        classPath,
                        "kafka.Kafka",
                        config)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("out.log").toFile())
                .start();
    }

    Path logs() {
        return home.resolve("logs");
    }

    @Override
    public String name() {
        return "Kafka";
    }

    @Override
    public List<Long> serverPids() {
        return List.of(process.pid());
    }

    @Override
    public void createTopic(String topic) throws IOException {
        createTopics(List.of(topic));
    }

    void createTopics(List<String> topics) throws IOException {
        try (Admin admin = Admin.create(settings(Map.of()))) {
            admin.createTopics(topics.stream()
                            .map(topic -> new NewTopic(topic, QUEUES, (short) 1))
                            .toList())
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
        // The response precedes the creation of the partitions' logs.
        Server.pause(Duration.ofSeconds(1));
    }

    @Override
    public Sender sender(String topic) {
        return sender(topic, Map.of());
    }

    Sender sender(String topic, Map<String, Object> overrides) {
        KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings(overrides), new ByteArraySerializer(), new ByteArraySerializer());
        producer.partitionsFor(topic);
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                var unused = producer.send(
                        new ProducerRecord<>(topic, body), (metadata, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Receiver receiver(String topic) {
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                settings(Map.of("group.id", topic, "auto.offset.reset", "earliest")),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic));
        return new Receiver() {
            @Override
            public int poll(Duration timeout, Consumer<byte[]> bodies) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
                records.forEach(record -> bodies.accept(record.value()));
                return records.count();
            }

            @Override
            public void close() {
                consumer.close();
            }
        };
    }

    private Map<String, Object> settings(Map<String, Object> overrides) {
        Map<String, Object> all = new HashMap<>(overrides);
        all.put("bootstrap.servers", address);
        return all;
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.deleteTree(home);
    }
}
