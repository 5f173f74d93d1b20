package io.pharos.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.testcluster.Directories;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker goes back to an older store, or a topic is created again, and new messages reuse the offsets that a consumer has read. */
class ShortenedLogTest {
    @ParameterizedTest
    @CsvSource({"false, 7", "true, 7", "false, 1"})
    void pollingConsumerSkipsNothing(boolean broadcasts, int polled, @TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (LocalCluster cluster = new LocalCluster(directory, Map.of());
                PharosClient client = cluster.client().connect()) {
            Producer producer = producer(client);
            cluster.topic("Orders", 1);
            send(producer, ClusterFixture.numbers(0, 2));
            cluster.broker.close();
            Directories.copy(directory.resolve("broker"), backup);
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

            assertThat(pollUntilLast(consumer)).containsAll(ClusterFixture.numbers(Math.min(polled, 2), 10));
        }
    }

    @Test
    void pollingConsumerThatIsBehindReadsARecreatedTopicWhole(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, Map.of());
                PharosClient client = cluster.client().connect()) {
            Producer producer = producer(client);
            cluster.topic("Orders", 1);
            send(producer, ClusterFixture.numbers(100, 105));
            // A full buffer keeps it from pulling, so no waiting pull learns of the deletion.
            PollConsumer consumer = client.consumer("readers")
                    .subscribe("Orders")
                    .prefetchBytes(1)
                    .startPolling();
            assertThat(ClusterFixture.pollText(consumer, 2)).hasSize(2);

            recreate(cluster, producer);

            assertThat(pollUntilLast(consumer)).containsSequence(ClusterFixture.numbers(0, 10));
        }
    }

    @Test
    void stoppedBroadcastConsumerReadsARecreatedTopicWholeAndOnlyOnce(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, Map.of());
                PharosClient client = cluster.client().connect()) {
            Producer producer = producer(client);
            cluster.topic("Orders", 1);
            send(producer, ClusterFixture.numbers(100, 105));
            Supplier<PollConsumer> start = () -> client.consumer("readers")
                    .subscribe("Orders")
                    .startFrom(StartPosition.EARLIEST)
                    .broadcast(directory.resolve("offsets"))
                    .startPolling();
            try (PollConsumer consumer = start.get()) {
                assertThat(ClusterFixture.pollText(consumer, 5)).hasSize(5);
                consumer.commit();
            }

            recreate(cluster, producer);

            try (PollConsumer consumer = start.get()) {
                assertThat(pollUntilLast(consumer)).isEqualTo(ClusterFixture.numbers(0, 10));
                consumer.commit();
            }
            send(producer, List.of("9"));
            try (PollConsumer consumer = start.get()) {
                assertThat(pollUntilLast(consumer)).containsExactly("9");
            }
        }
    }

    private static void recreate(LocalCluster cluster, Producer producer) {
        assertThat(cluster.call(new DeleteTopicInBroker("Orders")).code()).isZero();
        cluster.topic("Orders", 1);
        send(producer, ClusterFixture.numbers(0, 10));
    }

    private static List<String> pollUntilLast(PollConsumer consumer) {
        List<String> received = new ArrayList<>();
        while (!received.contains("9")) {
            received.addAll(ClusterFixture.pollText(consumer, 1));
        }
        return received;
    }

    private static Producer producer(PharosClient client) {
        return client.producer().sendTimeout(ClusterFixture.TIMEOUT).start();
    }

    private static void send(Producer producer, List<String> bodies) {
        bodies.forEach(body -> producer.send(Message.of("Orders", body)));
    }
}
