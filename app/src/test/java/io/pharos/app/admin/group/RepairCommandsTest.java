package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.AdminFailure;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.Plan;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.MessageSkip;
import io.pharos.admin.internal.message.DeadLetterDrop;
import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of docs/operations/repairs.md, and the views of lag, with real consumers. */
@Tag(Tags.INTEGRATION)
@SuppressWarnings("try") // A consumer only has to run during its block.
class RepairCommandsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private static OperatedCluster cluster;
    private static BrokerClient a;
    private static BrokerClient b;
    private static int metricsPort;
    private static PharosClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        metricsPort = TestPorts.reserve();
        a = cluster.startBroker(
                "a", "metricsPort=" + metricsPort, "messageDelayLevel=1s 1s 1s", "enablePropertyFilter=true");
        b = cluster.startBroker("b");
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static List<MessageId> fill(BrokerClient broker, String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Messages.send(broker, topic, "m" + i, "UNIQ_KEY=" + topic + broker + i))
                .toList();
    }

    private static void commit(BrokerClient broker, String group, String topic, long offset) {
        broker.putGroup(GroupConfig.of(group));
        broker.commit(group, topic, 0, offset);
    }

    /** The lag on broker a, which must be the same in the metrics, in Apache RocketMQ's statistics and in the command. */
    private static void assertLag(String group, long expected) {
        await().untilAsserted(() -> {
            assertThat(cluster.ok("group describe " + group + " -b a")).contains(", lag " + expected + "\n");
            assertThat(a.read(new GetConsumeStats(group, null, null), ConsumeStats::decode)
                            .lag())
                    .isEqualTo(expected);
            try (InputStream metrics = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("rocketmq_consumer_lag_messages{")
                                        && line.contains("consumer_group=\"" + group + "\""))
                                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                                .sum())
                        .isEqualTo((double) expected);
            }
        });
    }

    @Test
    void purgeAsksFirstAndKeepsTheTopicAndItsConsumers() {
        cluster.ok("topic create logs -q 1 --dedup 10m");
        fill(a, "logs", 3);
        fill(b, "logs", 2);
        commit(a, "archive", "logs", 1);

        assertThat(cluster.ok("topic purge logs --dry-run"))
                .contains("a logs 0 0 3 3", "b logs 0 0 2 2", "removes 5 messages");
        assertThat(cluster.ok("topic purge logs --before 1h --dry-run")).contains("removes 0 messages stored before");
        assertThat(cluster.expect(2, "topic purge logs").err()).contains("add --yes");
        assertThat(cluster.runOnTerminal("topic purge logs", "n\n").err()).contains("nothing was changed");
        assertThat(cluster.expect(2, "topic purge logs --before 2999-01-01T00:00:00Z -y")
                        .err())
                .contains("in the future");
        assertThat(cluster.fails("topic purge SCHEDULE_TOPIC_XXXX -y")).contains("cannot be purged");
        assertLag("archive", 2);

        assertThat(cluster.ok("topic purge logs -y")).contains("a ok 3 messages purged", "b ok 2 messages purged");

        assertLag("archive", 0);
        Messages.send(a, "logs", "new");
        assertThat(cluster.ok("topic describe logs")).contains("dedup.window=10m", "archive");
        List<String> seen = new CopyOnWriteArrayList<>();
        try (PushConsumer consumer =
                client.consumer("archive").subscribe("logs").listen(message -> seen.add(message.text()))) {
            await().untilAsserted(() -> assertThat(seen).containsExactly("new"));
        }
    }

    @Test
    void purgeThatWasPlannedBeforeItsTopicWasRecreatedRemovesNothing() {
        cluster.ok("topic create reborn -q 1 -b a");
        fill(a, "reborn", 2);
        TopicPurge plan = new TopicPurge(a.client(), Scope.ALL, "reborn", null);
        cluster.ok("topic delete reborn -y");
        cluster.ok("topic create reborn -q 1 -b a");
        fill(a, "reborn", 3);

        assertThat(plan.apply()).singleElement().satisfies(outcome -> {
            assertThat(outcome.ok()).isFalse();
            assertThat(outcome.detail()).contains("recreated since the preview");
        });

        assertThat(a.ranges("reborn", 1).get(0).countFrom(0)).isEqualTo(3);
    }

    @Test
    void skipAndDropLeaveOtherMessagesAtThePreviewedOffsets() {
        cluster.ok("topic create renewed -q 1 -b a");
        commit(a, "renewer", "renewed", 0);
        Messages.sendBack(a, "renewer", Messages.send(a, "renewed", "m", "UNIQ_KEY=old"), -1);
        MessageSkip skip = new MessageSkip(a.client(), Scope.ALL, new GroupTopic("renewer", "renewed"), 0, null);
        DeadLetterDrop drop = new DeadLetterDrop(a.client(), "renewer", List.of("old"));
        cluster.ok("topic delete renewed -y");
        cluster.ok("topic delete %DLQ%renewer -y");
        cluster.ok("topic create renewed -q 1 -b a");
        commit(a, "renewer", "renewed", 0);
        Messages.sendBack(a, "renewer", Messages.send(a, "renewed", "m", "UNIQ_KEY=new"), -1);

        assertThat(skip.apply()).singleElement().asString().contains("nothing was skipped");
        assertThat(drop.apply()).singleElement().asString().contains("nothing was dropped");

        assertLag("renewer", 1);
        assertThat(cluster.ok("dlq list")).contains("renewer a 1 1");
    }

    @Test
    void resetMovesOnlyTheNamedQueue() {
        cluster.ok("topic create clicks -q 1");
        fill(a, "clicks", 5);
        fill(b, "clicks", 5);
        commit(a, "stats", "clicks", 5);
        commit(b, "stats", "clicks", 5);
        String reset = "group reset stats -t clicks -y ";

        assertThat(cluster.expect(2, reset + "--queue 0 --offset 2").err()).contains("choose one with --broker");
        assertThat(cluster.expect(2, reset + "-b a --offset 2").err()).contains("--queue and --offset");
        assertThat(cluster.expect(2, reset + "-b a --queue 0 --offset 6").err()).contains("from 0 to 5");
        assertThat(cluster.expect(2, reset + "-b a --queue 1 --to earliest").err())
                .contains("has no queue 1");
        assertThat(cluster.ok(reset + "-b a --queue 0 --offset 2")).contains("redelivers 3 messages");

        assertThat(a.offsets().get("stats", "clicks", 0)).isEqualTo(2);
        assertThat(b.offsets().get("stats", "clicks", 0)).isEqualTo(5);
    }

    @Test
    void skipFreesAnOrderedListenerWhoseBufferIsFull() {
        cluster.ok("topic create payments -q 1 -b a");
        Messages.send(a, "payments", "poison", "UNIQ_KEY=poison");
        List<String> rest =
                IntStream.range(0, 12).mapToObj(i -> i + "x".repeat(20_000)).toList();
        rest.forEach(body -> Messages.send(a, "payments", body));
        AtomicInteger failures = new AtomicInteger();
        List<String> seen = new CopyOnWriteArrayList<>();
        ConsumerBuilder ledger = client.consumer("ledger")
                .subscribe("payments")
                .maxRetries(1_000_000)
                .prefetchBytes(1)
                .localRetryDelay(Duration.ofMillis(50));
        try (PushConsumer consumer = ledger.listenInOrder(message -> {
            if (message.text().equals("poison")) {
                throw new IOException("failure " + failures.incrementAndGet());
            }
            seen.add(message.text());
        })) {
            await().until(() -> failures.get() > 1);
            assertThat(cluster.fails("group skip ledger -t payments --queue 0 --offset 1 -y"))
                    .contains("waits for offset 0");

            assertThat(cluster.ok("group skip ledger -t payments --queue 0 -y")).contains("kept as dead letter poison");

            await().untilAsserted(() -> assertThat(seen).isEqualTo(rest));
            assertLag("ledger", 0);
        }
        assertThat(cluster.ok("dlq list ledger")).contains("poison");
        assertThat(cluster.fails("group skip ledger -t payments --queue 0 -y")).contains("has consumed all messages");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"topic purge %s -y", "group skip %s -t %<s --queue 0 -y", "group reset %s -t %<s --to latest -y"
            })
    void repairFreesAnOrderedListenerThatHasFetchedTheWholeQueue(String repair) {
        String name = "stuck-" + repair.split(" ", -1)[1];
        cluster.ok("topic create " + name + " -q 1 -b a");
        commit(a, name, name, 0);
        Messages.send(a, name, "poison");
        AtomicInteger failures = new AtomicInteger();
        List<String> seen = new CopyOnWriteArrayList<>();
        ConsumerBuilder builder =
                client.consumer(name).subscribe(name).maxRetries(1_000_000).localRetryDelay(Duration.ofMillis(50));
        try (PushConsumer consumer = builder.listenInOrder(message -> {
            if (message.text().equals("poison")) {
                throw new IOException("failure " + failures.incrementAndGet());
            }
            seen.add(message.text());
        })) {
            await().until(() -> failures.get() > 1);

            cluster.ok(repair.formatted(name));

            Messages.send(a, name, "good");
            await().untilAsserted(() -> assertThat(seen).containsExactly("good"));
            assertLag(name, 0);
        }
    }

    @Test
    void skipRefusesAMessageThatNobodyHasReceivedUnlessItIsNamed() {
        cluster.ok("topic create unread -q 1 -b a");
        fill(a, "unread", 2);
        commit(a, "sleeper", "unread", 0);
        cluster.join(a, "sleeper", "sleeper-1", "CLUSTERING", Subscription.toTags("unread", "*", 1));
        String skip = "group skip sleeper -t unread --queue 0 -y";

        assertThat(cluster.fails(skip)).contains("nothing skipped", "has not received", "add --offset 0");
        assertLag("sleeper", 2);

        assertThat(cluster.ok(skip + " --offset 0")).contains("offset 0 skipped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tags", "sql"})
    void skipTakesTheBlockingMessageAndNoneThatTheGroupFiltersOut(String name) {
        cluster.ok("topic create " + name + " -q 1 -b a");
        for (String body : List.of("foreign", "foreign", "poison", "next")) {
            Messages.send(a, name, body, "UNIQ_KEY=" + body, "TAGS=" + (body.equals("foreign") ? "B" : "A"));
        }
        commit(a, name, name, 0);
        // As Apache RocketMQ's orderly consumer, it has committed only what its listener has finished.
        ConsumerBuilder filtering = name.equals("sql")
                ? client.consumer(name).subscribeWhere(name, "TAGS = 'A'")
                : client.consumer(name).subscribe(name, "A");
        try (PollConsumer consumer = filtering.startPolling()) {
            await().until(() -> a.lag(name, name).orElseThrow().get(0).inFlight() == 4);
            String skip = "group skip " + name + " -t " + name + " --queue 0 -y";
            assertThat(a.offsets().get(name, name, 0)).isZero();
            assertThat(cluster.fails(skip + " --offset 0")).contains("waits for offset 2");

            assertThat(cluster.ok(skip)).contains("offset 2 skipped and kept as dead letter poison");

            assertThat(a.offsets().get(name, name, 0)).isEqualTo(3);
        }
        assertThat(cluster.ok("dlq list " + name)).contains("poison").doesNotContain("foreign");
    }

    @Test
    void skipEndsOneReceiptAndTheResentLetterReachesThePops() {
        cluster.ok("topic create jobs -q 1 -b a");
        fill(a, "jobs", 3);
        try (PopConsumer consumer = client.consumer("workers").subscribe("jobs").startPopping()) {
            List<PoppedMessage> held = consumer.receive(3, LONG.multipliedBy(5), LONG);
            consumer.ack(held.get(2));
            assertLag("workers", 2);

            cluster.ok("group skip workers -t jobs --queue 0 -y");

            assertLag("workers", 1);
            consumer.ack(held.get(1));
            cluster.ok("dlq resend workers -y");
            assertLag("workers", 1);
            PoppedMessage again = consumer.receive(3, LONG, LONG).get(0);
            assertThat(again.message().text()).isEqualTo("m0");
            consumer.ack(again);
            assertLag("workers", 0);
        }
    }

    @Test
    void droppedLettersAreNeitherCountedNorResent() {
        cluster.ok("topic create mails -q 1");
        cluster.ok("group create mailer");
        fill(a, "mails", 3).forEach(id -> Messages.sendBack(a, "mailer", id, -1));
        fill(b, "mails", 1).forEach(id -> Messages.sendBack(b, "mailer", id, -1));

        assertThat(cluster.fails("dlq drop mailer --id mailsa1 --id nothing -y"))
                .contains("'nothing' does not exist");
        assertThat(cluster.ok("dlq drop mailer --id mailsa1 --dry-run")).contains("a %DLQ%mailer 0 1 mailsa1");
        assertThat(cluster.ok("dlq list")).contains("mailer a 3 3", "mailer b 1 1");

        assertThat(cluster.ok("dlq drop mailer --id mailsa1,mailsb0 -y")).contains("a ok 1 dropped", "b ok 1 dropped");

        assertThat(cluster.ok("dlq list")).contains("mailer a 2 2", "mailer b 0 0");
        assertThat(cluster.fails("dlq resend mailer --id mailsa1 -y")).contains("does not exist");
        assertThat(cluster.ok("dlq resend mailer -y")).contains("a ok 2 resent", "b ok 0 resent");
        assertThat(Messages.read(a, "%RETRY%mailer", 0))
                .map(record -> StandardCharsets.UTF_8.decode(record.body()).toString())
                .containsExactly("m0", "m2");
        assertLag("mailer", 2);
    }

    @Test
    void idsAreFoundAsOperatorsPasteThem() {
        cluster.ok("topic create pasted -q 1 -b a");
        cluster.ok("group create paster");
        String id = "7f00000100002a9f0000abcd";
        for (String end : List.of("A", "B", "C")) {
            Messages.sendBack(
                    a,
                    "paster",
                    Messages.send(a, "pasted", "body" + end, "UNIQ_KEY=" + id.toUpperCase(Locale.ROOT) + end),
                    -1);
        }
        Messages.send(
                a,
                "pasted",
                "half",
                "TRAN_MSG=true",
                "PGROUP=producers",
                "UNIQ_KEY=" + id.toUpperCase(Locale.ROOT) + "D");

        await().untilAsserted(() ->
                assertThat(cluster.ok("message find pasted --id " + id + "a\r")).contains("bodyA"));
        assertThat(cluster.ok("message trace pasted --id \t" + id + "a")).contains("stored");
        assertThat(cluster.ok("transaction rollback -y " + id + "d\r")).contains("rolled back");
        assertThat(cluster.ok("dlq resend paster -y --id " + id + "a\r")).contains("1 resent");
        assertThat(cluster.ok("dlq drop paster -y --id " + id + "a\r\n" + id + "b\r,\t" + id + "c,"))
                .contains("3 dropped");
    }

    @Test
    void topicThatAnOnlineGroupHasLeftIsReportedUntilItIsForgotten() {
        cluster.ok("topic create old -q 1 -b a");
        cluster.ok("topic create current -q 1 -b a");
        fill(a, "old", 5);
        commit(a, "mover", "old", 1);
        assertLag("mover", 4);

        try (PushConsumer consumer =
                client.consumer("mover").subscribe("current").listen(message -> {})) {
            assertLag("mover", 0);
            assertThat(cluster.run("doctor").out())
                    .contains("left_topic", "its 4 unconsumed", "pharos group forget mover -t old");
            assertThat(cluster.fails("group forget mover -t current -y")).contains("still consumes");

            assertThat(cluster.ok("group forget mover -t old -y")).contains("gives up 4 unconsumed", "offsets removed");

            assertThat(cluster.run("doctor").out()).doesNotContain("left_topic");
        }
        assertLag("mover", 0);
    }

    @Test
    void pollingConsumerGetsResentLettersFromTheRetryTopic() {
        cluster.ok("topic create rows -q 1 -b a");
        fill(a, "rows", 1);
        commit(a, "loader", "rows", 0);
        cluster.ok("group skip loader -t rows --queue 0 -y");
        cluster.ok("dlq resend loader -y");

        try (PollConsumer consumer = client.consumer("loader")
                .subscribe("rows")
                .subscribe("%RETRY%loader")
                .startPolling()) {
            assertThat(consumer.poll(LONG)).map(ReceivedMessage::text).containsExactly("m0");
        }
    }

    @Test
    void messageOfADeletedTopicGetsNoRetry() {
        cluster.ok("topic create shortlived -q 1 -b a");
        MessageId id = fill(a, "shortlived", 1).get(0);
        cluster.ok("topic delete shortlived -y");
        cluster.ok("topic create shortlived -q 1 -b a");

        Messages.sendBack(a, "latecomer", id, 0);

        assertThat(a.topics()).doesNotContainKey("%RETRY%latecomer");
    }

    @Test
    void plansOfTheLibraryChangeNothingUntilTheyAreApplied() {
        cluster.ok("topic create events -q 1 -b a");
        fill(a, "events", 4);
        commit(a, "audit", "events", 3);
        try (PharosAdmin admin =
                PharosAdmin.builder(cluster.addresses()).requestTimeout(LONG).connect()) {
            Plan reset = admin.groups().planReset("audit", "events", "a", 0, 1);
            assertThat(reset.effects()).containsExactly(new Plan.Effect("events", "a", 0, 3, 1, 2, Optional.empty()));
            reset.apply();

            Plan skip = admin.groups().planSkip("audit", "events", "a", 0);
            assertThat(skip.effects().get(0).messageId()).hasValue("eventsa1");
            skip.apply();
            assertThatThrownBy(skip::apply).isInstanceOf(AdminFailure.class).hasMessageContaining("waits for offset 2");
            admin.groups().planDropDeadLetters("audit", List.of("eventsa1")).apply();
            assertThat(cluster.ok("dlq list")).contains("audit a 0 0");

            Plan purge = admin.topics().planPurge("events");
            Messages.send(a, "events", "after the preview");
            assertThat(purge.messages()).isEqualTo(4);
            assertThat(admin.groups().describe("audit").lag()).hasValue(3);
            purge.apply();
            assertThat(admin.groups().describe("audit").lag()).hasValue(1);

            admin.groups().planForget("audit", "events").apply();
            assertThat(admin.groups().describe("audit").offsets()).isEmpty();
        }
    }
}
