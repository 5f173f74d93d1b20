package io.pharos.app.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.Resource;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients see when a group moves between its regions, and a part of its history is abandoned on the way. */
@Timeout(300)
@Tag(Tags.INTEGRATION)
class RegionHistoryTest {
    private static final String PARENT = "sessions";

    @TempDir
    private Path directory;

    private RegionRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new RegionRig(directory, "minInSyncReplicas=1");
        rig.east.start(1);
        rig.west.start(1);
        rig.awaitReady("west");
        rig.ok("topic create orders --queues 1 --dedup 1h");
        rig.ok("group create pullers");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private String nameOf(ReplicaRig region) {
        return region == rig.east ? "east" : "west";
    }

    private BrokerHistory in(ReplicaRig region) {
        return new BrokerHistory(rig.master(region));
    }

    /** Stops the standby once it has the whole log. */
    private void stopStandby(ReplicaRig active, ReplicaRig standby) {
        await().untilAsserted(() ->
                assertThat(standby.info(1, "commitLogMaxOffset")).isEqualTo(active.info(1, "commitLogMaxOffset")));
        standby.stop(1);
    }

    private void loseAndPromote(ReplicaRig lost, ReplicaRig survivor) throws Exception {
        lost.stop(1);
        survivor.start(1);
        rig.eventually("mirror promote --yes " + nameOf(survivor));
    }

    private void startAsStandby(ReplicaRig region) throws Exception {
        region.start(1);
        rig.awaitReady(nameOf(region));
    }

    @Test
    void movesLeaveNothingOfTheAbandonedHistory() throws Exception {
        rig.ok("topic create " + PARENT + " --queues 1 --attribute message.type=LITE");
        rig.ok("group create poppers");

        promoteAndReturn(rig.east, rig.west, "a");
        switchAndCompare(rig.east, rig.west, "b");
        promoteAndReturn(rig.west, rig.east, "c");
    }

    private void promoteAndReturn(ReplicaRig first, ReplicaRig second, String round) throws Exception {
        Stream.of("kept", "recreated", "doomed", "batched --batched")
                .forEach(topic -> rig.eventually("topic create --queues 2 " + round + topic));
        rig.ok("group create " + round + "failing");
        BrokerHistory history = in(first);
        fill(history, round, "shared");
        String handle = history.schedule("orders", round + "-timer");
        BrokerHistory.Half open = history.prepare("orders", round + "-open", round + "-open");
        history.send("orders", round + "-unread");
        Map<String, Object> shared = history.view(PARENT);
        stopStandby(first, second);

        history.master().call(new RecallMessage("", "orders", handle));
        history.commit(open);
        abandon(history, round);
        loseAndPromote(first, second);

        history = in(second);
        assertThat(history.view(PARENT)).as("after the promotion").isEqualTo(shared);
        assertConsumersGet(history, round + "-unread");
        rig.eventually("topic create --queues 1 " + round + "late");
        history.send(round + "late", "ordinary");
        history.send(round + "kept", "after the promotion");
        rig.ok("topic delete --yes " + round + "doomed");
        rig.ok("topic create --queues 2 " + round + "doomed");
        history.send(round + "doomed", "new owner");
        startAsStandby(first);
        rig.ok("mirror recover broker-a --discard --yes");
        switchAndCompare(second, first, round + "-lost");

        history = in(first);
        assertThat(history.bodies(round + "kept")).containsExactly("shared", "after the promotion");
        assertThat(rig.ok("message find " + round + "recreated --key key"))
                .contains("shared")
                .doesNotContain("abandoned");
        history.master().call(new RecallMessage("", "orders", handle));
        assertThat(history.timers()).doesNotContain(round + "-timer");
        history.rollBack(open);
    }

    /** Sends every kind of message, and consumes those of {@code orders}. */
    private static void fill(BrokerHistory history, String round, String body) {
        for (String topic : List.of("kept", "recreated", "doomed", "batched")) {
            history.send(round + topic, body, "KEYS=key");
            history.schedule(round + topic, body + " timer");
        }
        history.prepare(round + "kept", round + body + " half", body);
        history.send(round + "kept", body + " delayed", "DELAY=18");
        history.send(PARENT, body, "__LITE_TOPIC=" + round + body);
        history.sendAndFail("orders", round + body + " dead", round + "failing", -1);
        history.send("%RETRY%" + round + "failing", body + " retry", 1);
        assertThat(history.pull("pullers", "orders"))
                .contains(round + body + " dead")
                .isEqualTo(history.pop("poppers", "orders"));
    }

    /** The work that only the lost region has. */
    private void abandon(BrokerHistory history, String round) {
        history.send("orders", round + "-lost");
        fill(history, round, "abandoned");
        Stream.of("kept", "recreated", "batched").forEach(topic -> rig.ok("topic delete --yes " + round + topic));
        rig.ok("group delete --yes " + round + "failing");
        for (String topic : List.of("recreated", "late")) {
            rig.ok("topic create --queues 1 --batched " + round + topic);
            history.send(round + topic, "abandoned again", "KEYS=key");
        }
        rig.ok("quota set --topic orders --messages-in 5000");
        rig.ok("config set fileReservedTime=100 --yes");
    }

    /** Sends a message before the switch, which each consumer must get once after it. */
    private void switchAndCompare(ReplicaRig from, ReplicaRig to, String body) {
        BrokerHistory before = in(from);
        before.send("orders", body);
        Map<String, Object> view = before.view(PARENT);

        rig.eventually("mirror switch --to " + nameOf(to));

        BrokerHistory after = in(to);
        assertThat(after.view(PARENT)).as("after the switch").isEqualTo(view);
        after.send("orders", body);
        assertConsumersGet(after, body);
        rig.awaitReady(nameOf(from));
    }

    private static void assertConsumersGet(BrokerHistory history, String body) {
        assertThat(history.pull("pullers", "orders")).containsExactly(body);
        assertThat(history.pop("poppers", "orders")).containsExactly(body);
    }

    @Test
    void promotionOfARegionThatHasMissedTheOtherOnesPromotionHolds() throws Exception {
        in(rig.east).send("orders", "shared");
        stopStandby(rig.east, rig.west);
        loseAndPromote(rig.east, rig.west);
        in(rig.west).send("orders", "west");
        rig.west.stop(1);
        rig.east.start(1);

        // The controllers of the west know its term.
        await().untilAsserted(() -> assertThat(rig.ok("mirror status")).contains("was promoted later"));
        assertThat(rig.expect(1, "mirror switch --to east")).contains("was promoted later");
        assertThat(rig.eventually("mirror promote east --yes")).contains("is given up", "in epoch 2000000");
        in(rig.east).send("orders", "east");
        rig.east.stop(1);
        rig.east.stopNameServers();
        rig.west.start(1);

        // Nothing that runs knows the term of the east.
        assertThat(rig.expect(1, "mirror promote west --yes")).contains("was not promoted", "--force");
        assertThat(rig.eventually("mirror promote west --yes --force")).contains("in epoch 3000000");
        assertThat(rig.ok("mirror promote west --yes --force")).contains("was already active", "in epoch 3000000");
        in(rig.west).send("orders", "west again");
        rig.east.startNameServers();
        startAsStandby(rig.east);

        rig.ok("mirror recover broker-a --resend");
        rig.east.awaitMessagesEverywhere(List.of("shared", "west", "west again", "east"));
    }

    @Test
    void switchRefusesARegionThatHasDeletedUnexpiredMessages() throws Exception {
        rig.east.send(1, "large", 3, ReplicaRig.SEGMENT / 2);
        stopStandby(rig.east, rig.west);
        loseAndPromote(rig.east, rig.west);
        // As a full disk does, or a retention that only the lost region had shortened.
        rig.east.moveAway(rig.east.segment(1, 0));
        rig.east.start(1);

        await().untilAsserted(() -> assertThat(rig.expect(1, "mirror switch --dry-run --to east"))
                .contains("has deleted unexpired messages", "empty directory"));
        assertThat(rig.run("doctor").out()).contains("has deleted unexpired messages");
    }

    @Test
    void standbyRoutesGrpcClientsToTheMastersOfAllGroups() throws Exception {
        rig.east.start(2, "brokerName=broker-b", "enableControllerMode=false", "mirrorRegion=");
        rig.eventually("topic create orders --broker broker-b");
        List<String> masters = List.of("broker-a:" + rig.east.serveGrpc(1), "broker-b:" + rig.east.serveGrpc(2));
        ManagedChannel standby = NettyChannelBuilder.forAddress("127.0.0.1", rig.west.serveGrpc(1))
                .usePlaintext()
                .build();
        QueryRouteRequest query = QueryRouteRequest.newBuilder()
                .setTopic(Resource.newBuilder().setName("orders"))
                .build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "client");
        try {
            await().untilAsserted(() -> assertThat(MessagingServiceGrpc.newBlockingStub(standby)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                            .queryRoute(query)
                            .getMessageQueuesList())
                    .map(queue -> queue.getBroker().getName() + ":"
                            + queue.getBroker().getEndpoints().getAddresses(0).getPort())
                    .hasSameElementsAs(masters));
        } finally {
            standby.shutdownNow();
        }
        assertThat(rig.eventually("mirror switch --dry-run --to west")).contains("broker-b has no mirrorRegion");

        rig.east.stop(2);
        await().untilAsserted(() ->
                assertThat(rig.expect(1, "mirror switch --dry-run --to west")).contains("incomplete, broker-b"));
        rig.eventually("broker remove broker-b --yes");
        rig.eventually("mirror switch --dry-run --to west");
    }

    @Test
    void recoveryReturnsTheRetriesOfCopiedMessagesAndNothingToANewOwner() throws Exception {
        rig.ok("topic create reused --queues 1");
        BrokerHistory east = in(rig.east);
        List<MessageId> copied = Stream.of("orders", "orders", "reused")
                .map(topic -> MessageId.parse(
                        east.send(topic, "copied " + east.bodies(topic).size() + " of " + topic)
                                .msgId()))
                .toList();
        stopStandby(rig.east, rig.west);
        Messages.sendBack(east.master(), "pullers", copied.get(0), 1);
        // The first retry of this one fails too, which makes it a dead letter.
        Messages.sendBack(east.master(), "pullers", copied.get(1), 1);
        await().until(() -> east.bodies("%RETRY%pullers").size() == 2);
        long retry = Messages.read(east.master(), "%RETRY%pullers", 0).get(1).physicalOffset();
        Messages.sendBack(east.master(), "pullers", new MessageId(copied.get(1).host(), retry), -1);
        Messages.sendBack(east.master(), "pullers", copied.get(2), 1);
        east.sendAndFail("orders", "lost", "pullers", 1);
        east.send("reused", "of the old owner");
        loseAndPromote(rig.east, rig.west);
        assertThat(rig.ok("mirror recover broker-a")).contains("warning:", "No replica");
        rig.ok("topic delete --yes reused");
        rig.ok("topic create reused --queues 1");
        startAsStandby(rig.east);

        assertThat(rig.expect(1, "mirror recover broker-a --resend"))
                .contains("[reused] were deleted", "Nothing was sent");
        assertThat(rig.expect(1, "mirror recover broker-a --resend --skip-topic resued"))
                .contains("no saved message has the topic");
        assertThat(rig.ok("mirror recover broker-a --resend --skip-topic reused"))
                .contains("Sent 3 messages.");

        BrokerHistory west = in(rig.west);
        await().untilAsserted(() -> assertThat(west.bodies("%RETRY%pullers")).containsExactly("copied 0 of orders"));
        assertThat(west.bodies("%DLQ%pullers")).containsExactly("copied 1 of orders");
        assertThat(west.bodies("orders")).containsExactly("copied 0 of orders", "copied 1 of orders", "lost");
        assertThat(west.bodies("reused")).isEmpty();
    }

    @Test
    void recoverySendsEachLostMessageOnce() throws Exception {
        stopStandby(rig.east, rig.west);
        BrokerHistory east = in(rig.east);
        east.send("%RETRY%pullers", "retry from elsewhere", 1, "RETRY_TOPIC=remote");
        east.send("%RETRY%pullers", "dead from elsewhere", 17, "RETRY_TOPIC=remote");
        east.sendAndFail("orders", "dead here", "pullers", -1);
        east.schedule("orders", "repeated timer");
        east.send("orders", "repeated at once", "TIMER_DELAY_SEC=0");
        String recalledLater = east.schedule("orders", "recalled later");
        String recalledEarly = east.schedule("orders", "recalled-early");
        Stream.of("redone", "failed", "slow").forEach(key -> east.commit(east.prepare("orders", key + " 1", key)));
        east.prepare("orders", "open and redone 1", "open and redone");
        BrokerHistory.Half open = east.prepare("orders", "open", "open");
        loseAndPromote(rig.east, rig.west);

        BrokerHistory west = in(rig.west);
        west.schedule("orders", "repeated timer");
        west.send("orders", "repeated at once", "TIMER_DELAY_SEC=0");
        west.commit(west.prepare("orders", "redone 2", "redone"));
        west.commit(west.prepare("orders", "open and redone 2", "open and redone"));
        west.rollBack(west.prepare("orders", "failed 2", "failed"));
        BrokerHistory.Half slow = west.prepare("orders", "slow 2", "slow");
        assertThatThrownBy(() -> west.master().call(new RecallMessage("", "orders", recalledEarly)))
                .hasMessageContaining("pharos mirror recover");
        startAsStandby(rig.east);
        String resend = "mirror recover broker-a --resend --skip recalled-early";

        assertThat(rig.expect(1, resend + ",misspelt")).contains("no saved message has the id misspelt");
        assertThat(rig.expect(1, resend)).contains("refused 1 to orders", "undecided transaction");
        assertThat(west.bodies("%RETRY%pullers")).containsExactly("retry from elsewhere");
        assertThat(west.bodies("%DLQ%pullers")).containsExactly("dead from elsewhere");
        assertThat(west.openTransactions()).containsExactly("slow 2", open.id());
        west.commit(slow);
        rig.ok("transaction commit --yes " + open.id());
        rig.ok(resend);

        west.master().call(new RecallMessage("", "orders", recalledLater));
        assertThat(west.timers()).containsExactly("repeated timer");
        assertThat(west.openTransactions()).isEmpty();
        assertThat(west.bodies("orders"))
                .containsExactly(
                        "repeated at once", "redone 2", "open and redone 2", "dead here", "failed 1", "slow 2", "open");
        assertThat(rig.ok("mirror recover broker-a --resend")).contains("No replica");
    }
}
