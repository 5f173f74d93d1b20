package io.pharos.app.admin.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.broker.admin.usage.UsageFeature;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/cluster/storage.md and docs/cluster/tiered-storage.md. */
@Tag(Tags.INTEGRATION)
class StorageCommandsTest {
    @TempDir
    Path directory;

    @Test
    void loweringARetentionShowsUnreadMessagesAndAsks() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "enableControllerMode=false")) {
            BrokerClient broker = rig.start(1);
            rig.awaitOutput("topic create orders --retention 30d", "retention 30d");
            rig.send(1, "old", 3, 1_000);
            broker.putGroup(GroupConfig.of("billing"));
            broker.commit("billing", "orders", 0, 1);
            rig.advanceClock(Duration.ofDays(2));
            rig.send(1, "new", 1, 1_000);

            assertThat(rig.run("topic update orders --retention forever")).contains("retention forever");
            assertThat(rig.run("topic update orders --retention 30d"))
                    .contains("0 of 4 messages would expire", "add --yes");
            assertThat(rig.run("topic update orders --retention 30d --yes")).contains("retention 30d");
            assertThat(rig.run("topic update orders --retention 1d"))
                    .startsWith("""
                            b: group billing would lose 2 unread messages.
                            b: 3 of 4 messages would expire now, because the retention changes from 30d to 1d.
                            """)
                    .contains("add --yes");
            assertThat(rig.run("topic update orders --attribute reserve.time=24"))
                    .contains("add --yes");
            assertThat(rig.run("topic update orders --retention default")).contains("from 30d to 3d", "add --yes");
            assertThat(rig.run("topic update orders --retention 90m")).contains("whole hours or days");
            Path file = Files.writeString(
                    directory.resolve("cluster.yaml"), "topics: {orders: {attributes: {reserve.time: '24'}}}");
            assertThat(rig.run("apply -f " + file)).contains("a shorter retention would hide messages of topic orders");
            assertThat(rig.run("storage status")).contains("b orders 30d 4 4.");
            assertThat(rig.run("storage verify")).contains("no broker has tiered storage");

            assertThat(rig.run("topic update orders --retention 1d --yes")).contains("retention 1d");

            rig.awaitMessagesEverywhere(List.of("new0"));
            assertThat(rig.run("storage status -t orders -o json")).contains("\"retentionHours\":24", "\"messages\":1");
        }
    }

    @Test
    void doctorWarnsBeforeUnreadMessagesExpire() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "enableControllerMode=false", "metricsPort=0")) {
            BrokerClient broker = startWithUnreadMessages(rig, "--retention 4h");
            broker.putGroup(GroupConfig.of("never-started"));
            rig.advanceClock(Duration.ofMinutes(170));
            assertThat(rig.run("doctor")).doesNotContain("unread");

            rig.advanceClock(Duration.ofMinutes(210));
            assertThat(rig.run("doctor"))
                    .containsPattern(
                            "billing: .*the oldest of its 2 unread messages in topic orders expires in (29|30) min")
                    .contains("'pharos topic update orders --retention 8h'", "'pharos group forget billing -t orders'")
                    .doesNotContain("never-started");
            assertThat(rig.run("doctor -o json")).contains("\"group\":\"billing\",\"topic\":\"orders\"");
            assertThat(rig.metrics(1))
                    .containsPattern("(?m)^pharos_backlog_at_risk_messages.cause=.retention.*billing.* 2.0$");
            rig.run("topic update orders --retention 8h");
            assertThat(rig.run("doctor")).doesNotContain("unread");

            rig.advanceClock(Duration.ofMinutes(450));
            rig.send(1, "new", 1, 10);
            broker.putGroup(GroupConfig.of("former"));
            broker.commit("former", "orders", 0, 0);
            assertThat(rig.run("doctor")).contains("[unread_at_risk] former");
            rig.run("group forget former -t orders --yes");

            rig.advanceClock(Duration.ofHours(9));
            rig.awaitMessagesEverywhere(List.of("new0"));
            rig.advanceClock(Duration.ofHours(15));
            assertThat(rig.run("doctor"))
                    .contains(
                            "Note: Groups without consumers have lost unread messages, and get no further warning: billing.")
                    .doesNotContain("unread_at_risk");
        }
    }

    @Test
    void doctorCountsOnlyWhatARunningConsumersFilterMatches() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a", "clockJumpHoldSeconds=0", "enablePropertyFilter=true");
            cluster.ok("topic create orders -q 1 --retention 4h");
            List.of("common", "common", "wanted", "common")
                    .forEach(tag -> Messages.send(broker, "orders", "m", "TAGS=" + tag));
            for (String tag : List.of("rare", "wanted")) {
                cluster.ok("group create " + tag);
                broker.commit(tag, "orders", 0, 0);
                cluster.join(broker, tag, tag, "CLUSTERING", Subscription.toTags("orders", tag, 1));
                for (String group : List.of("sql-" + tag, "mixed-" + tag)) {
                    cluster.ok("group create " + group);
                    broker.commit(group, "orders", 0, 0);
                    cluster.join(
                            broker,
                            group,
                            group,
                            "CLUSTERING",
                            Subscription.toSql("orders", "TAGS = '" + tag + "'", 1));
                }
                cluster.join(
                        broker, "mixed-" + tag, "other-" + tag, "CLUSTERING", Subscription.toTags("orders", "rare", 1));
            }
            cluster.advanceWallClock(Duration.ofMinutes(210));

            assertThat(cluster.run("doctor").out())
                    .contains("[unread_at_risk] wanted", "[unread_at_risk] sql-wanted", "[unread_at_risk] mixed-wanted")
                    .contains("the oldest of its 2 unread messages")
                    .doesNotContain("its 4 unread messages")
                    .doesNotContainPattern("unread_at_risk] \\S*rare");
        }
    }

    @Test
    void doctorDoesNotWarnOfMessagesThatTheLogKeeps() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "enableControllerMode=false")) {
            startWithUnreadMessages(rig, "");
            rig.advanceClock(Duration.ofHours(70));
            assertThat(rig.run("doctor")).as("in the last segment").doesNotContain("unread");

            rig.send(1, "filler", 3, 400_000);
            assertThat(rig.run("doctor")).contains("[unread_at_risk] billing", "by the retention of 3d");

            rig.awaitOutput("topic create audit --retention 30d", "retention 30d");
            assertThat(rig.run("doctor")).as("kept for another topic").doesNotContain("unread");
        }
    }

    @Test
    void retentionThatDoctorProposesKeepsMessagesThatAreLongOverdue() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "enableControllerMode=false")) {
            startWithUnreadMessages(rig, "");
            rig.advanceClock(Duration.ofHours(200).plusMinutes(30));
            rig.send(1, "filler", 3, 400_000);

            assertThat(rig.run("doctor")).contains("at any moment", "'pharos topic update orders --retention 273h'");
        }
    }

    @Test
    void doctorWarnsOfUnreadMessagesInTheTierByTheirTopicsRetention() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(
                directory,
                1,
                "enableControllerMode=false",
                "tieredStoreUrl=file://" + directory.resolve("tier"),
                "tieredWindowSeconds=1",
                "tieredLocalBytes=1")) {
            startWithUnreadMessages(rig, "--retention 30d");
            rig.advanceClock(Duration.ofDays(20));
            rig.send(1, "filler", 6, 400_000);
            await().until(() -> !rig.info(1, "commitLogMinOffset").equals("0"));
            assertThat(rig.run("doctor")).doesNotContain("unread", "not_checked");

            rig.advanceClock(Duration.ofDays(29).plusMinutes(12 * 60 + 30));
            assertThat(rig.run("doctor")).contains("expires in 11 h, by the retention of 30d");
        }
    }

    @Test
    void doctorNamesAGroupOnlyWhileItKeepsMakingDeadLetters() throws Exception {
        try (ReplicaRig rig = new ReplicaRig(directory, 1, "enableControllerMode=false")) {
            BrokerClient broker = startWithUnreadMessages(rig, "");
            Runnable fail = () -> Messages.sendBack(broker, "billing", Messages.send(broker, "orders", "bad"), -1);
            for (int i = 0; i < 6; i++) {
                fail.run();
            }
            assertThat(rig.run("doctor")).as("one incident").doesNotContain("dead");

            rig.advanceClock(Duration.ofMinutes(3));
            fail.run();
            assertThat(rig.run("doctor")).containsPattern("dead_letters] billing: .* 7 in the last 10 minutes");

            rig.advanceClock(Duration.ofMinutes(6));
            assertThat(rig.run("doctor")).doesNotContain("dead");
        }
    }

    /** The group billing has read one of three messages. */
    private static BrokerClient startWithUnreadMessages(ReplicaRig rig, String options) throws Exception {
        BrokerClient broker = rig.start(1);
        rig.awaitOutput(("topic create orders -q 1 " + options).strip(), " ok ");
        rig.send(1, "old", 3, 1_000);
        broker.putGroup(GroupConfig.of("billing"));
        broker.commit("billing", "orders", 0, 1);
        return broker;
    }

    @Test
    void anInheritedRetentionIsNotCopiedAndAppliesOnceItIsSet() throws Exception {
        Files.writeString(Files.createDirectories(directory.resolve("a/config")).resolve("topics.json"), """
                {"dataVersion":{"counter":1,"timestamp":1},"topicConfigTable":{"clicks":{"topicName":"clicks","perm":6,
                "readQueueNums":1,"writeQueueNums":1,"attributes":{"reserve.time":"6"}}}}""");
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a");
            cluster.startBroker("b");
            cluster.ok("topic create orders --broker a --retention 12h");
            assertThat(cluster.expect(0, "storage status").err())
                    .contains("reserve.time of clicks came from Apache RocketMQ");

            assertThat(cluster.ok("broker copy-metadata a b")).contains("would on b: clicks");
            assertThat(cluster.ok("storage status -t clicks")).contains("a clicks 3d", "b clicks 3d");
            assertThat(cluster.ok("storage status -t orders")).contains("b orders 12h");

            assertThat(cluster.runOnTerminal("topic update clicks --retention 6h", "n\n")
                            .err())
                    .contains("nothing was changed");
            assertThat(cluster.runOnTerminal("topic update clicks --retention 6h", "y\n")
                            .code())
                    .isZero();
            assertThat(cluster.ok("storage status -t clicks")).contains("a clicks 6h", "b clicks 6h");
        }
    }

    @Test
    void doctorAndStatusNameAFailingTierALongWindowAndAClockJump() throws Exception {
        Path tier = directory.resolve("tier");
        try (ReplicaRig rig = new ReplicaRig(
                directory,
                1,
                "enableControllerMode=false",
                "tieredStoreUrl=file://" + tier,
                "tieredWindowSeconds=1",
                "tieredLocalBytes=1",
                "clockJumpHoldSeconds=86400")) {
            rig.start(1);
            rig.awaitOutput("topic create orders -q 1 --attribute dedup.window=24h", " ok ");
            rig.send(1, "old", 3, 400_000);
            rig.awaitOutput("storage status", "the deduplication window of topic orders keeps the last 86400 s");

            Files.move(tier, directory.resolve("away"));
            rig.send(1, "new", 1, 10);
            rig.advanceClock(Duration.ofHours(1));
            await().untilAsserted(() -> assertThat(rig.run("doctor"))
                    .contains("tiered storage fails", "exceeds tieredLocalBytes=1", "s ahead, and retention"));
        }
    }

    @Test
    void searchByKeyShowsItsMatchesAndSaysThatItIsIncomplete() throws Exception {
        Path tier = directory.resolve("tier");
        try (ReplicaRig rig = new ReplicaRig(
                directory,
                1,
                "enableControllerMode=false",
                "tieredStoreUrl=file://" + tier,
                "tieredWindowSeconds=1",
                "tieredLocalBytes=1")) {
            rig.start(1);
            rig.awaitOutput("topic create orders -q 1", " ok ");
            rig.send(1, "old", 1, 10, "KEYS=k");
            rig.send(1, "filler", 3, 400_000);
            await().until(() -> !rig.info(1, "commitLogMinOffset").equals("0"));
            rig.send(1, "new", 1, 10, "KEYS=k");

            Path away = Files.move(tier, directory.resolve("away"));
            assertThat(rig.run("message find orders --key k"))
                    .contains("new0")
                    .containsPattern("incomplete|cannot be read now")
                    .doesNotContain("old0");
            Files.move(away, tier);
            assertThat(rig.run("message find orders --key k"))
                    .contains("new0", "old0")
                    .doesNotContain("incomplete");
        }
    }

    @Test
    void messagesOnlyInTheTierAreReportedVerifiedAndExpired() throws Exception {
        Path tier = directory.resolve("tier");
        try (ReplicaRig rig = new ReplicaRig(
                        directory,
                        1,
                        "enableControllerMode=false",
                        "tieredStoreUrl=file://" + tier,
                        "tieredWindowSeconds=1",
                        "tieredLocalBytes=1");
                LogLines log = new LogLines(UsageFeature.class.getName())) {
            rig.start(1);
            rig.awaitOutput("topic create orders -q 1 --retention 30d", "retention 30d");
            rig.send(1, "old", 2, 400_000);
            rig.advanceClock(Duration.ofDays(10));
            rig.send(1, "new", 1, 400_000);
            await().untilAsserted(() -> assertThat(rig.run("storage status"))
                    .containsPattern("b orders 30d 3 39\\d.\\dKiB 1.1MiB 2 ordinary\n"));

            assertThat(rig.run("drain status b")).contains("2 messages exist only in tiered storage file://" + tier);
            assertThat(rig.messages(1)).containsExactly("old0", "old1", "new0");

            Path pack;
            try (Stream<Path> packs = Files.list(tier.resolve("packs"))) {
                pack = packs.sorted().findFirst().orElseThrow();
            }
            Path aside = Files.move(pack, directory.resolve("aside"));
            assertThat(rig.run("storage verify"))
                    .contains("b: missing packs/" + pack.getFileName(), "put the objects back");
            Files.move(aside, pack);
            assertThat(rig.run("storage verify --deep")).doesNotContain("missing", "corrupt");

            rig.restart(1);
            assertThat(log.of("older messages exist only in tiered storage")).isNotEmpty();
            rig.awaitOutput("topic update orders --retention 5d --yes", "retention 5d");
            rig.awaitMessagesEverywhere(List.of("new0"));
        }
    }
}
