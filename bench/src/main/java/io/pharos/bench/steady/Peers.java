package io.pharos.bench.steady;

import com.google.common.io.Closer;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.KafkaSystem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts the systems that Pharos is compared with. With {@code deletes}, each keeps about 2 GiB of messages. */
final class Peers {
    private static final long KEPT_BYTES = 2L << 30;

    private Peers() {}

    /** Nothing fetches its metrics, because that needs an agent. */
    static Servers kafka(String classPath, int replicas, boolean deletes, Closer opened) throws IOException {
        List<String> retention = List.of(
                "log.retention.bytes=" + KEPT_BYTES / Servers.QUEUES,
                "log.segment.bytes=" + KEPT_BYTES / Servers.QUEUES / 2,
                "log.retention.check.interval.ms=10000");
        KafkaSystem kafka = opened.register(new KafkaSystem(classPath, replicas, deletes ? retention : List.of()));
        kafka.createTopics(List.of(Servers.TOPIC), Servers.QUEUES);
        return new Servers(Client.KAFKA, kafka.address(), kafka.serverPids(), List.of());
    }

    /** The topic is one stream, which has no partitions. */
    static Servers nats(String program, boolean deletes, Closer opened) throws IOException {
        Path home = Files.createTempDirectory("bench-nats-");
        opened.register(() -> Machine.deleteTree(home));
        String port = Integer.toString(Machine.freePort());
        String monitoring = Integer.toString(Machine.freePort());
        Process server = Processes.startUntil(
                "Server is ready",
                List.of(program, "-js", "-sd", home.toString(), "-a", "127.0.0.1", "-p", port, "-m", monitoring),
                home.resolve("out.log"));
        opened.register(() -> Processes.kill(server));
        String address = "nats://127.0.0.1:" + port;
        try {
            Connection connection = Nats.connect(address);
            connection
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(Servers.TOPIC)
                            .storageType(StorageType.File)
                            .maxBytes(deletes ? KEPT_BYTES : -1)
                            .build());
            connection.close();
        } catch (JetStreamApiException refused) {
            throw new IOException("NATS has not created the stream", refused);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
        URI metrics = URI.create("http://127.0.0.1:" + monitoring + "/jsz?consumers=true");
        return new Servers(Client.NATS, address, List.of(server.pid()), List.of(metrics));
    }
}
