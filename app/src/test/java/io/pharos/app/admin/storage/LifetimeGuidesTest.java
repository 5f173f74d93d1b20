package io.pharos.app.admin.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Producer;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guides to messages that expire and to messages that wait as typed, on two broker groups. */
@Tag(Tags.INTEGRATION)
class LifetimeGuidesTest {
    private static final ManualPage EXPIRY = new ManualPage("applications/expiry.md");
    private static final ManualPage STORAGE = new ManualPage("cluster/storage.md");
    private static final String KEEPING = "Keep messages until they are consumed";

    private static final String PROGRAM = """
        import io.pharos.client.PharosClient;
        import io.pharos.client.message.Message;
        import java.time.Duration;

        public class Codes {
            public static void main(String[] arguments) {
                try (PharosClient client = PharosClient.builder(arguments[0]).requestTimeout(Duration.ofMinutes(1)).connect()) {
                    var producer = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
                    %s
                }
            }
        }
        """;

    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("a", "clockJumpHoldSeconds=0");
        cluster.startBroker("b", "clockJumpHoldSeconds=0");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String type(String commands) {
        return commands.lines()
                .map(line -> cluster.ok(line.substring("pharos ".length())))
                .collect(Collectors.joining());
    }

    private String everything(String line) {
        var result = cluster.run(line);
        return result.out() + result.err();
    }

    @Test
    void expiredCodesBecomeDeadLettersThatCanBeResent() throws Exception {
        String id = type(EXPIRY.blocks("Set a time to live", "sh").get(0)).replaceAll("(?s).*sent (\\w+) to.*", "$1");
        Path source = Files.writeString(
                directory.resolve("Codes.java"),
                PROGRAM.formatted(EXPIRY.blocks("Set a time to live", "java").get(0)));
        assertThat(ServerProcess.startLogged(directory.resolve("Codes.log"), source.toString(), cluster.addresses())
                        .waitFor())
                .isZero();
        cluster.ok("produce codes fresh");
        cluster.advanceWallClock(Duration.ofMinutes(7));

        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
            client.consumer("sms")
                    .subscribe("codes")
                    .startFrom(StartPosition.EARLIEST)
                    .listen(received::add);
            await().untilAsserted(() -> assertThat(type(EXPIRY.span("pharos dlq list")))
                    .containsPattern("(?s)expired before it was consumed.*expired before it was consumed"));
            await().until(() -> !received.isEmpty());
            assertThat(received).map(ReceivedMessage::text).containsExactly("fresh");
            assertThat(received.get(0).properties()).isEmpty();
            assertThat(cluster.ok("message trace codes --id " + id)).contains("because it had expired");

            cluster.advanceWallClock(Duration.ofHours(1));
            cluster.ok("dlq resend sms --yes");
            await().untilAsserted(() -> assertThat(received)
                    .map(ReceivedMessage::text)
                    .containsExactlyInAnyOrder("fresh", "493817", "205716"));
            assertThat(received).allMatch(message -> message.properties().isEmpty(), "has no former cause");
            assertThat(cluster.ok("group reset sms -t codes --to earliest --dry-run"))
                    .contains("whose time to live has passed");
        }
    }

    @Test
    void aTimeToLiveThatCannotWorkFailsAloneInItsBatch() {
        cluster.ok("topic create plain -q 1");
        assertThat(everything("topic update plain --ttl 10")).contains("--ttl must be 1s to 365d");
        assertThat(everything("produce plain x --ttl 0s")).contains("must be positive");
        assertThat(everything("produce plain x --ttl 1m"))
                .contains("do not expire", "pharos topic update plain --ttl")
                .doesNotContain("the broker's limits");

        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            List<CompletableFuture<Boolean>> stored = IntStream.range(0, 100)
                    .mapToObj(i -> i == 50
                            ? Message.of("plain", "x").withTimeToLive(Duration.ofMinutes(1))
                            : Message.of("plain", "x"))
                    .map(message -> producer.sendAsync(message).handle((receipt, failure) -> failure == null))
                    .toList();
            assertThat(IntStream.range(0, 100).filter(i -> !stored.get(i).join()))
                    .containsExactly(50);
        }
    }

    @Test
    void aHoldIsReportedAndEndsOnlyAfterAPreview() throws Exception {
        type(STORAGE.blocks(KEEPING, "sh").get(0));
        cluster.ok("topic update invoices --retention 1d --yes");
        Messages.send(broker, "invoices", "unread");
        assertThat(everything("doctor")).doesNotContain("billing");
        DrainOptions options = new DrainOptions(false, true, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD);
        assertThat(new Drain(broker, options).inspect().blockers())
                .map(Blocker::subject)
                .contains("group billing on invoices");

        cluster.advanceWallClock(Duration.ofDays(10));

        String held = "group billing holds 1 MiB of the commit log beyond the retention: it has 1 unread messages";
        assertThat(everything("storage status")).contains(held, "240 h of at most 720 h");
        assertThat(everything("doctor")).contains(held).doesNotContain("unread_at_risk");
        assertThat(everything("topic update invoices --keep-max-age 5d"))
                .contains("billing can lose up to 1 unread messages", "add --yes");
        assertThat(everything("topic update invoices " + STORAGE.span("--keep-max-age")))
                .contains("add --yes");
        Path file = Files.writeString(
                directory.resolve("cluster.yaml"), "topics: {invoices: {attributes: {reserve.time: 1d}}}");
        assertThat(everything("apply -f " + file)).contains("would hide messages of topic invoices");
        assertThat(everything("group delete billing"))
                .contains("Topic invoices keeps the unread messages of billing", "add --yes");
        cluster.ok("topic update invoices --keep-max-age 20d");
        assertThat(Messages.read(broker, "invoices", 0)).hasSize(1);

        cluster.ok("group delete billing --yes");
        assertThat(everything("doctor"))
                .contains("keeps no messages for group billing")
                .doesNotContain(held);
        cluster.ok("group create billing");
        assertThat(everything("doctor")).doesNotContain("keeps no messages");
        cluster.ok("group delete billing --yes");
        cluster.ok("topic update invoices --keep-max-age off");
        assertThat(everything("doctor")).doesNotContain("billing");
        cluster.advanceWallClock(Duration.ofHours(1));
        await().until(() ->
                broker.ranges(broker.topics().get("invoices")).get(0).min() == 1);
    }

    @Test
    void aGroupThatCannotHoldIsRefusedBeforeAnyChange() throws Exception {
        cluster.ok("group create everyone --attribute pop.broadcast=true");
        assertThat(everything("topic create t --keep-for biling --keep-max-age 30d"))
                .contains("cannot keep messages for group biling", "pharos group create biling");
        assertThat(everything("topic create t --keep-for everyone --keep-max-age 30d"))
                .contains("each of its clients has its own position");
        assertThat(everything("topic create t --keep-for everyone")).contains("needs both");
        String topics =
                "topics: {t: {attributes: {keep.groups: 'audit, billing', keep.max.age: 30d, message.ttl: 7d}}}\n";
        Path file = Files.writeString(directory.resolve("cluster.yaml"), topics + "groups: {audit: {}}");
        assertThat(everything("apply -f " + file)).contains("cannot keep messages for group billing");
        assertThat(broker.topics()).doesNotContainKey("t");
        assertThat(broker.groups()).doesNotContainKey("audit");

        Files.writeString(file, topics + "groups: {audit: {}, billing: {attributes: {ttl.dead.letter: yes}}}");
        cluster.ok("apply -f " + file);

        assertThat(broker.topics().get("t").attributes())
                .containsEntry("keep.groups", "audit;billing")
                .containsEntry("message.ttl", "7d");
        assertThat(broker.groups().get("billing").attributes()).containsEntry("ttl.dead.letter", "true");
    }
}
