package io.pharos.app.admin.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's page on priority topics. */
@Timeout(180)
class PriorityTopicsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private OperatedCluster cluster;
    private BrokerClient broker;
    private PharosClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("broker-a");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void theCommandsOfTheManualDeliverTheUrgentMessageFirst() throws IOException {
        Files.readAllLines(Path.of("../docs/applications/priorities.md")).stream()
                .filter(line -> line.startsWith("$ pharos "))
                // The test's command line has no quoting.
                .map(line -> Pattern.compile("\"([^\"]*)\"")
                        .matcher(line.substring("$ pharos ".length()))
                        .replaceAll(quoted -> quoted.group(1).replace(' ', '-')))
                .forEach(cluster::ok);
        assertThat(broker.groups().get("workers").attributes()).containsEntry("priority.factor", "90");
        assertThat(cluster.ok("export")).contains("priority.factor");
        assertThat(cluster.fails("group update workers --attribute priority.factor=101"))
                .contains("from 0 to 100");
        assertThat(cluster.fails("group update nobody --max-retries 1")).contains("pharos group create");
        cluster.ok("group update workers --attribute priority.factor=100");

        assertThat(receive())
                .extracting(ReceivedMessage::text, message -> message.priority().orElseThrow())
                .containsExactly(tuple("reset-a-password", 3), tuple("monthly-report", 0));
    }

    @Test
    void aBurstKeepsItsPrioritiesAndIsDeduplicated() {
        cluster.ok("topic create jobs --queues 4 --dedup 10m --attribute message.type=PRIORITY");
        Producer producer = client.producer().sendTimeout(LONG).start();
        List<CompletableFuture<SendReceipt>> receipts = IntStream.range(0, 60)
                .mapToObj(i -> producer.sendAsync(
                        Message.of("jobs", "m").withPriority(i % 5).withIdempotencyKey("key-" + i % 30)))
                .toList();

        for (int i = 0; i < receipts.size(); i++) {
            assertThat(receipts.get(i).join().queue().queueId()).isEqualTo(Math.min(i % 5, 3));
        }
        assertThat(receive())
                .hasSize(30)
                .extracting(message -> message.queue().queueId())
                .isSortedAccordingTo(Comparator.reverseOrder());
        assertThatThrownBy(() ->
                        producer.send(Message.of("jobs", "m").withPriority(1).withDelayLevel(1)))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("leave out one");
    }

    private List<ReceivedMessage> receive() {
        return client.consumer("workers").subscribe("jobs").startPopping().receive(32, LONG, LONG).stream()
                .map(PoppedMessage::message)
                .toList();
    }
}
