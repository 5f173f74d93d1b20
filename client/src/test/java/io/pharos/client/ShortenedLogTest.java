package io.pharos.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer keeps running while its broker goes back to an older store, in which new messages reuse the offsets that it has read. */
class ShortenedLogTest {
    @ParameterizedTest
    @CsvSource({"false, 7", "true, 7", "false, 1"})
    void pollingConsumerSkipsNothing(boolean broadcasts, int polled, @TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (LocalCluster cluster = new LocalCluster(directory, Map.of());
                PharosClient client = cluster.client().connect()) {
            Producer producer =
                    client.producer().sendTimeout(ClusterFixture.TIMEOUT).start();
            cluster.topic("Orders", 1);
            send(producer, ClusterFixture.numbers(0, 2));
            cluster.broker.close();
            copy(directory.resolve("broker"), backup);
            cluster.startBroker(Map.of());
            send(producer, ClusterFixture.numbers(100, 105));
            ConsumerBuilder builder = client.consumer("readers")
                    .subscribe("Orders")
                    .startFrom(StartPosition.EARLIEST)
                    .manualCommit();
            PollConsumer consumer = (broadcasts ? builder.broadcast() : builder).startPolling();
            assertThat(ClusterFixture.pollText(consumer, polled)).hasSize(polled);

            cluster.broker.close();
            // Write-only at first, so that the queue has passed the consumer's position when it pulls again.
            cluster.startBroker(Map.of("storePathRootDir", backup.toString(), "brokerPermission", "2"));
            send(producer, ClusterFixture.numbers(2, 10));
            assertThat(cluster.call(new UpdateBrokerConfig(UTF_8.encode("brokerPermission=6")))
                            .code())
                    .isZero();

            List<String> received = new ArrayList<>();
            while (!received.contains("9")) {
                received.addAll(ClusterFixture.pollText(consumer, 1));
            }
            assertThat(received).containsAll(ClusterFixture.numbers(Math.min(polled, 2), 10));
        }
    }

    private static void send(Producer producer, List<String> bodies) {
        bodies.forEach(body -> producer.send(Message.of("Orders", body)));
    }

    private static void copy(Path source, Path target) throws Exception {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }
}
