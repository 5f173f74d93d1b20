package io.pharos.app.admin.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.Cli;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Batches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operators' commands on batch topics, with offsets inside a record. */
@Tag(Tags.INTEGRATION)
class BatchTopicCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String TOPIC = "events";

    @TempDir
    Path directory;

    private OperatedCluster cluster;
    private BrokerClient broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("old");
        cluster.ok("topic create events --batched -q 1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Stores one record, and returns the offset ids of its messages. */
    private static List<MessageId> send(BrokerClient to, String... bodies) {
        Command response = to.call(Batches.of(TOPIC, List.of(bodies)));
        assertThat(response.ext().get(TopicType.RESPONSE_FIELD)).isEqualTo("true");
        return Stream.of(SendMessage.Answer.from(response.ext()).msgId().split(",", -1))
                .map(MessageId::parse)
                .toList();
    }

    private void commit(String group, long offset) {
        broker.putGroup(GroupConfig.of(group));
        broker.commit(group, TOPIC, 0, offset);
    }

    private String trace(String option) {
        return cluster.ok("message trace events " + option);
    }

    @Test
    void commandsOfTheGuideWorkAsTyped() throws IOException {
        Path events = Files.write(
                directory.resolve("events.jsonl"),
                IntStream.range(0, 20_000)
                        .mapToObj(i -> "{\"page\":\"/" + i + "\"}")
                        .toList());
        List<String> commands = Files.readString(Path.of("../docs/applications/batch-topics.md"))
                .lines()
                .filter(line -> line.startsWith("pharos "))
                .map(line -> line.replaceAll("^pharos | +#.*", "").replace("events.jsonl", events.toString()))
                .toList();
        assertThat(commands).hasSize(3);

        cluster.ok(commands.get(0));
        assertThat(cluster.ok(commands.get(1))).containsPattern("batch topic: \\d+ bytes stored per message");
        assertThat(cluster.ok(commands.get(2))).contains("TYPE").containsPattern("Clicks .*batch,\\d+\\.\\dx");
    }

    @Test
    void perfReportsNoCompressionThatRepeatedLinesHaveInflated() throws IOException {
        Path few = Files.writeString(directory.resolve("few.jsonl"), "{\"page\":\"/cart\"}\n{\"page\":\"/\"}\n");

        Cli.Result result = cluster.expect(0, "perf produce --topic events --seconds 1 --rate 50 --file " + few);

        assertThat(result.out()).doesNotContain("times fewer");
        assertThat(result.err()).contains("compression not measured", "256 KiB");
    }

    /** Their responses share one connection, so the broker asks for some of the pulls again. */
    @Test
    void concurrentReadsOfLargeMembersGetAllOfThem() {
        Command stored = broker.call(Batches.of(TOPIC, Collections.nCopies(100, "x".repeat(5_000))));
        assertThat(stored.code()).isZero();

        List<CompletableFuture<List<MessageRecord>>> reads = IntStream.range(0, 64)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> Messages.read(broker, TOPIC, 0), task -> new Thread(task).start()))
                .toList();

        assertThat(reads).allSatisfy(read -> assertThat(read.join()).hasSize(100));
    }

    @Test
    void repeatedCreationComparesTheTypeAndNotItsAttribute() {
        cluster.ok("topic create plain");

        assertThat(cluster.ok("topic create plain --no-batched")).contains("already exists");
        assertThat(cluster.ok("topic create events --batched")).contains("already exists");
        assertThat(cluster.ok("topic create events")).contains("already exists");
        assertThat(cluster.fails("topic create plain --batched")).contains("as an ordinary topic", "cannot change");
        assertThat(cluster.fails("topic create events --no-batched")).contains("as a batch topic", "cannot change");
    }

    @Test
    void interruptedCopyIsCompletedOnABrokerWhoseDefaultIsBatched() throws Exception {
        cluster.ok("topic create plain");
        TopicConfig plain = broker.topics().get("plain");
        BrokerClient fresh = cluster.startBroker("fresh", "defaultTopicQueueType=BatchCQ");
        fresh.putTopic(plain.withPermission(0));

        cluster.ok("broker copy-metadata old fresh");

        assertThat(fresh.topics().get("plain").permission()).isEqualTo(plain.permission());
        assertThat(cluster.ok("broker copy-metadata old fresh")).doesNotContain("keep their own settings");
    }

    @Test
    void traceFollowsOneMemberAndNotItsNeighbors() {
        List<MessageId> ids = send(broker, "a", "b", "c");
        commit("halfway", 2);
        commit("fails", 3);
        commit("retries", 3);
        Messages.sendBack(broker, "fails", ids.get(1), -1);
        Messages.sendBack(broker, "retries", ids.get(2), 1);

        for (String option :
                List.of("--id id-b", "--key key-b", "--id " + ids.get(1).text())) {
            await().untilAsserted(() -> assertThat(trace(option))
                    .contains("Message id-b", "queue 0, offset 1")
                    .contains("now passed halfway", "now dead fails", "now passed retries")
                    .doesNotContain("id-a", "id-c"));
        }
        await().untilAsserted(() -> assertThat(trace("--id id-c"))
                .contains("queue 0, offset 2", "now pending halfway", "now passed fails", "now pending retries"));
        assertThat(trace("--id id-a")).contains("queue 0, offset 0").doesNotContain("dead", "retried", "pending");
    }

    @Test
    void resetsCountMessagesAndMoveARunningConsumer() {
        send(broker, "a", "b", "c");
        long between = Clock.system().wallMillis() + 1;
        await().until(() -> Clock.system().wallMillis() > between);
        send(broker, "d", "e", "f");
        commit("readers", 4);
        String reset = "group reset readers -t events --to ";

        assertThat(cluster.ok("group describe readers")).contains("lag 2");
        assertThat(cluster.ok(reset + "latest --dry-run")).contains("redelivers 0 messages and skips 2");
        assertThat(cluster.ok(reset + "earliest --dry-run")).contains("redelivers 4 messages and skips 0");
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                        .requestTimeout(TIMEOUT)
                        .connect();
                PollConsumer consumer = client.consumer("readers")
                        .subscribe(TOPIC)
                        .startFrom(StartPosition.EARLIEST)
                        .startPolling()) {
            assertThat(poll(consumer, 2)).containsExactly("e", "f");
            cluster.ok(reset + Instant.ofEpochMilli(between) + " -y");
            assertThat(poll(consumer, 3)).containsExactly("d", "e", "f");
            cluster.ok(reset + "earliest -y");
            assertThat(poll(consumer, 6)).containsExactly("a", "b", "c", "d", "e", "f");
        }
    }

    private static List<String> poll(PollConsumer consumer, int count) {
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < count) {
            List<ReceivedMessage> polled = consumer.poll(TIMEOUT);
            assertThat(polled).as("messages after %s", bodies).isNotEmpty();
            polled.forEach(message -> bodies.add(message.text()));
        }
        return bodies;
    }

    @Test
    void drainCopiesTheTypeWaitsForEachMemberAndHandsOverItsRetry() throws Exception {
        List<MessageId> ids = send(broker, "a", "b", "c", "d");
        commit("billing", 1);
        Messages.sendBack(broker, "billing", ids.get(2), 18);
        BrokerClient fresh = cluster.startBroker("fresh");
        cluster.ok("broker copy-metadata old fresh");
        send(fresh, "x", "y");

        assertThat(cluster.fails("drain old -y --deadline 0s")).contains("group billing on events: 3 unconsumed");
        commit("billing", 4);

        assertThat(cluster.ok("drain old -y --handover --deadline 1m")).endsWith("old is safe to stop.\n");
        assertThat(fresh.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage))
                .extracting(timer -> UTF_8.decode(timer.record().body()).toString())
                .containsExactly("c");
    }
}
