package io.pharos.bench.subject;

import io.pharos.bench.load.Rotation;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.BatcherBuilder;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

/** Pulsar in standalone mode on loopback. As with the other systems, a send does not wait for a flush. */
public final class PulsarSystem implements ProduceTarget {
    private final Path home = Files.createTempDirectory("bench-pulsar-");
    private final Process process;
    private final PulsarClient client;

    public PulsarSystem(String classPath) throws IOException {
        int port = Machine.freePort();
        Path config = Files.write(
                home.resolve("standalone.conf"),
                List.of(
                        "clusterName=standalone",
                        "bindAddress=127.0.0.1",
                        "advertisedAddress=127.0.0.1",
                        "allowLoopback=true",
                        "brokerServicePort=" + port,
                        "webServicePort=" + Machine.freePort(),
                        "managedLedgerDefaultEnsembleSize=1",
                        "managedLedgerDefaultWriteQuorum=1",
                        "managedLedgerDefaultAckQuorum=1",
                        "allowAutoTopicCreationType=partitioned",
                        "defaultNumPartitions=" + QUEUES,
                        "journalSyncData=false"));
        process = Processes.server(
                        Processes.java(
                                List.of(
                                        "-Xms2g",
                                        "-Xmx2g",
                                        "-XX:MaxDirectMemorySize=4g",
                                        "--add-opens=java.base/java.io=ALL-UNNAMED",
                                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                                        "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
                                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                                        "--add-opens=java.base/sun.net=ALL-UNNAMED",
                                        "--add-opens=java.management/sun.management=ALL-UNNAMED",
                                        "-Dio.netty.tryReflectionSetAccessible=true"),
                                classPath,
                                "org.apache.pulsar.PulsarStandaloneStarter",
                                "-c",
                                config.toString(),
                                "-nfw",
                                "-nss"),
                        home.resolve("out.log"))
                .start();
        client = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:" + port).build();
    }

    public PulsarClient client() {
        return client;
    }

    @Override
    public String label() {
        return "Pulsar";
    }

    @Override
    public List<Long> serverPids() {
        return List.of(process.pid());
    }

    /** The first producer creates a topic, once the server has started. */
    @Override
    public void createTopics(List<String> topics) throws IOException {
        long start = System.nanoTime();
        while (true) {
            try {
                sender(topics, List.of()).close();
                return;
            } catch (UncheckedIOException starting) {
                Machine.requireInTime(start, "Pulsar accepts no producer; see " + home + ": " + starting);
                Machine.pause(Duration.ofSeconds(1));
            }
        }
    }

    @Override
    public Sender sender(List<String> topics, List<String> keys) {
        List<Producer<byte[]>> producers = topics.stream().map(this::producer).toList();
        Rotation<Producer<byte[]>> nextProducer = new Rotation<>(producers);
        Rotation<String> nextKey = new Rotation<>(keys);
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                TypedMessageBuilder<byte[]> message =
                        nextProducer.next().newMessage().value(body.clone());
                var unused = (keys.isEmpty() ? message : message.key(nextKey.next()))
                        .sendAsync()
                        .whenComplete((id, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                producers.forEach(producer -> producer.closeAsync().join());
            }
        };
    }

    private Producer<byte[]> producer(String topic) {
        try {
            // A Key_Shared subscription keeps the order only if a batch has one key.
            return client.newProducer()
                    .topic(topic)
                    .batcherBuilder(BatcherBuilder.KEY_BASED)
                    .blockIfQueueFull(true)
                    .create();
        } catch (PulsarClientException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
        Processes.kill(process);
        Machine.deleteTree(home);
    }
}
