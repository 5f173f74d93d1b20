package io.pharos.app.admin.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.Cli;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class MessagingCommandsTest {
    private static OperatedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        cluster.startBroker("a");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void linesArriveInOrderAndAGroupResumesAfterWhatItPrinted() {
        Cli.Result produced = cluster.runOnTerminal("produce Lines", "1\r\n2\n\n3\t三\n\033[2J");
        assertThat(produced.out()).contains("sent 4 messages");
        assertThat(produced.err()).contains("skipped 1 empty");

        assertThat(cluster.ok("consume Lines --group g --count 2")).isEqualTo("1\n2\n");
        assertThat(cluster.ok("consume Lines --group g --count 2")).isEqualTo("3\t三\n\\u001B[2J\n");
        assertThat(cluster.ok("consume Lines --count 1")).isEqualTo("1\n");
        assertThat(cluster.ok("consume Lines --from 1h --count 1")).isEqualTo("1\n");
        assertThat(cluster.ok("consume Lines --from latest --idle 100ms")).isEmpty();
    }

    @Test
    void runsInABroadcastContinueAtTheGroupsOffsetsInAllQueues() {
        cluster.ok("topic create Prices -q 4");
        cluster.ok("group create caches --attribute pop.broadcast=true");
        cluster.runOnTerminal("produce Prices --unordered", "1\n2\n3\n4\n5\n6");

        // A member of the group would have to share the queues with this one.
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            var unused =
                    client.consumer("caches").subscribe("Prices").manualCommit().startPolling();
            Cli.Result first = cluster.expect(0, "consume Prices -g caches --count 4 --idle 1m");
            assertThat(first.err()).contains("add --pop");
            assertThat((first.out() + cluster.ok("consume Prices -g caches --count 2 --idle 1m")).lines())
                    .containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6");
        }
    }

    @Test
    void startAtATimeKeepsKeysAndAnOptionOverridesTheMode() {
        cluster.ok("topic create Updates -q 1");
        cluster.ok("group create keyed --attribute key.max.inflight=1");
        cluster.runOnTerminal("produce Updates --key k", "1\n2");

        // A message that was popped and not acknowledged holds its key.
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            assertThat(client.consumer("keyed")
                            .subscribe("Updates")
                            .startPopping()
                            .receive(1, Duration.ofHours(1), Duration.ofMinutes(1)))
                    .hasSize(1);
            assertThat(cluster.ok("consume Updates -g keyed --from 1h --idle 200ms"))
                    .isEmpty();
        }
        assertThat(cluster.ok("consume Updates -g plain --pop --from 1h --count 2"))
                .isEqualTo("1\n2\n");
        cluster.ok("group create pulled --attribute key.max.inflight=1");
        assertThat(cluster.ok("consume Updates -g pulled --no-pop --count 2")).isEqualTo("1\n2\n");
        assertThat(cluster.expect(2, "consume Updates --pop").err()).contains("need --group");
    }

    @Test
    void optionsReachTheMessage() {
        cluster.ok("produce Options other");
        assertThat(cluster.ok("produce Options late --tag t --key k --property a=b --delay 1s"))
                .contains("delayed");
        assertThat(cluster.ok("consume Options --tag t --count 1 -o json"))
                .contains("\"tag\":\"t\",\"keys\":[\"k\"],\"properties\":{\"a\":\"b\"}", "\"body\":\"late\"");
    }

    @Test
    void badInputNamesTheRemedy() {
        cluster.ok("topic create Orders");
        assertThat(cluster.fails("consume Ordres")).contains("Orders");
        assertThat(cluster.expect(2, "produce a.b x").err()).contains("may only have");
        assertThat(cluster.expect(2, "produce Orders x --delay soon").err()).contains("not a duration");
        assertThat(cluster.expect(2, "perf produce --topic Orders --size 0").err())
                .contains("--size");
    }

    @Test
    void batchTopicShowsItsTypeAndCompression(@TempDir Path directory) throws IOException {
        Path events = Files.writeString(
                directory.resolve("events"), "{\"state\":\"PAID\"}\n\n{\"state\":\"SHIPPED\"}\n".repeat(8_000));
        cluster.ok("topic create Events --batched --queues 1");

        assertThat(cluster.ok("topic describe Events")).contains("queue.type=BatchCQ");
        assertThat(cluster.fails("topic update Events --no-batched")).contains("cannot change");
        // The compression is that of the newest messages, which need not have shared a batch.
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(cluster.ok("perf produce --topic Events --seconds 1 --file " + events))
                        .containsPattern("batch topic: \\d\\d? bytes stored per message"));
        assertThat(cluster.ok("storage status --topic Events")).containsPattern("batch,\\d+\\.\\dx");
        assertThat(cluster.ok("consume Events --count 1")).isEqualTo("{\"state\":\"PAID\"}\n");
        assertThat(cluster.expect(2, "perf produce --topic Events --file " + directory)
                        .err())
                .contains("--file must be a file");
    }

    @Test
    void perfReportsRateFailuresAndPercentiles() {
        for (String verb : List.of("produce", "consume")) {
            // A pause can use up the two seconds before the first message arrives.
            String report = await().pollDelay(Duration.ZERO)
                    .until(
                            () -> cluster.ok("perf " + verb + " --topic Load --seconds 2 --rate 20 --output json"),
                            json -> !json.contains("\"messages\":0,"));
            assertThat(report)
                    .containsPattern("\"messages\":([1-9]|[1-3]\\d|40),")
                    .contains("\"failed\":0", "\"messagesPerSecond\":", "\"p99\":");
        }
    }
}
