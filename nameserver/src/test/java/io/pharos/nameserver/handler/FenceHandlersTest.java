package io.pharos.nameserver.handler;

import static io.pharos.nameserver.handler.Brokers.master;
import static io.pharos.nameserver.handler.HandlerFixture.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.extension.Stamp;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.testkit.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FenceHandlersTest {
    private static final String UNKNOWN = "broker[nobody] is not registered; see 'clusterList' for the names";
    private static final SetFence DRAIN = new SetFence(null, "a", null, "drain", null);

    @TempDir
    private Path directory;

    private HandlerFixture server;

    @BeforeEach
    void open() throws Exception {
        server = new HandlerFixture(directory);
        server.register(master("a", "orders", "bills"));
        server.register(master("b", "orders"));
    }

    @Test
    @Tag("205")
    void stoppingWritesCountsTheTopicsShowsInTheirRoutesAndIsOnDisk() throws Exception {
        Reply response = server.call(new WipeWritePermission("a"));

        assertThat(response.code()).isZero();
        assertThat(response.ext()).isEqualTo(ExtFields.of("wipeTopicCount", "2"));
        assertThat(permissions("orders")).containsExactly(4, 6);
        assertThat(permissions("bills")).containsExactly(4);
        assertThat(FenceStore.open(directory.resolve("fences"), FileOps.system(), server.clock, "n2")
                        .holds(FenceKey.broker("c1", "a")))
                .isTrue();
    }

    @Test
    @Tag("205")
    void stoppingWritesOfAnUnknownBrokerIsRefusedByItsName() {
        assertRefused(server.call(new WipeWritePermission("nobody")), 1, "stop-write refused: " + UNKNOWN);
        server.assertMandatory(new WipeWritePermission("a"), "brokerName");
        assertThat(server.fences.size()).isZero();
    }

    @Test
    @Tag("205")
    void repeatedStopKeepsTheReasonAndRemovesTheExpiry() {
        server.call(DRAIN);
        server.call(new WipeWritePermission("a"));
        assertThat(list()).singleElement().extracting(FenceDecision::reason).isEqualTo("drain");

        server.call(new SetFence(null, "a", null, "for a while", now() + 1_000));
        server.call(new WipeWritePermission("a"));
        assertThat(list())
                .singleElement()
                .extracting(FenceDecision::expiresAtMillis)
                .isNull();
    }

    @Test
    @Tag("205")
    void aStopThatCannotBeStoredIsRefusedAndChangesNothing() throws Exception {
        breakDirectory();

        Reply response = server.call(new WipeWritePermission("a"));

        assertRefused(
                response,
                1,
                "stop-write of broker[a] of cluster[c1] refused: it could not be stored, see the log of the name server");
        assertThat(permissions("orders")).containsExactly(6, 6);
    }

    @Test
    @Tag("205")
    void stopGetsSystemBusyWhenTheQueueIsFull() {
        server.admin.full = true;

        assertRefused(server.call(new WipeWritePermission("a")), 2, "[OVERLOAD]system busy");
        assertThat(server.fences.size()).isZero();
    }

    @Test
    @Tag("327")
    void liftingTheStopCountsTopicsAndRestoresPermissions() {
        server.call(new WipeWritePermission("a"));

        Reply response = server.call(new AddWritePermission("a"));

        assertThat(response.code()).isZero();
        assertThat(response.ext()).isEqualTo(ExtFields.of("addTopicCount", "2"));
        assertThat(permissions("orders")).containsExactly(6, 6);
        assertThat(server.call(new AddWritePermission("a")).ext())
                .as("without a stop, as in Apache RocketMQ")
                .isEqualTo(ExtFields.of("addTopicCount", "2"));
    }

    @Test
    @Tag("327")
    void liftingTheStopOfAnOfflineBrokerCountsNoTopic() {
        server.call(new WipeWritePermission("a"));
        server.call(new UnregisterBroker("a", "a:10911", "c1", 0));

        assertThat(server.call(new AddWritePermission("a")).ext()).isEqualTo(ExtFields.of("addTopicCount", "0"));
        assertRefused(server.call(new AddWritePermission("a")), 1, "lifting a stop-write refused: broker[a]");
    }

    @Test
    @Tag("327")
    void liftingTheStopOfAnUnknownBrokerIsRefusedByItsName() {
        assertRefused(server.call(new AddWritePermission("nobody")), 1, "lifting a stop-write refused: " + UNKNOWN);
        server.assertMandatory(new AddWritePermission("a"), "brokerName");
    }

    @Test
    @Tag("327")
    void liftingTheStopOfABrokerLeavesTheFencesOfItsTopics() {
        server.call(new WipeWritePermission("a"));
        server.call(new SetFence(null, "a", "orders", "move", null));

        server.call(new AddWritePermission("a"));

        assertThat(permissions("orders")).containsExactly(4, 6);
        assertThat(permissions("bills")).containsExactly(6);
    }

    @Test
    @Tag("31001")
    void fenceRecordsAuthorTimeAndReason() {
        Reply response = server.call(DRAIN);

        assertThat(response.ext()).as(String.valueOf(response.remark())).isEqualTo(ExtFields.of("affected", "2"));
        assertThat(list()).singleElement().satisfies(fence -> {
            assertThat(fence.key()).isEqualTo(FenceKey.broker("c1", "a"));
            assertThat(fence.by()).isEqualTo(new FenceDecision.By("10.0.0.9:40001", null));
            assertThat(fence.atMillis()).isEqualTo(now());
            assertThat(fence.reason()).isEqualTo("drain");
        });
    }

    @Test
    @Tag("31001")
    void aTopicIsFencedOnOneBrokerOrEverywhere() {
        assertThat(server.call(new SetFence(null, "b", "orders", "move", null)).ext())
                .isEqualTo(ExtFields.of("affected", "1"));
        assertThat(permissions("orders")).containsExactly(6, 4);

        assertThat(server.call(new SetFence(null, null, "orders", "move", null)).ext())
                .isEqualTo(ExtFields.of("affected", "2"));
        assertThat(permissions("orders")).containsExactly(4, 4);
    }

    @Test
    @Tag("31001")
    void aFenceEndsByItselfAtItsExpiry() {
        server.call(new SetFence("c1", "a", null, "for a while", now() + 10_000));
        assertThat(permissions("bills")).containsExactly(4);

        server.scheduler.advance(Duration.ofSeconds(11));

        assertThat(permissions("bills")).containsExactly(6);
        assertThat(list()).isEmpty();
        assertRefused(server.call(new LiftFence(null, "a", null, null)), 1, "LIFT_FENCE refused: no fence holds on ");
    }

    @Test
    @Tag("31001")
    void namesThatAreUnknownOrImpossibleAreRefused() {
        refuses(new SetFence(null, "nobody", null, "r", null), UNKNOWN);
        refuses(new SetFence("c2", "a", null, "r", null), "broker[a] is in cluster[c1] and not in cluster[c2]");
        refuses(new SetFence(null, null, null, "r", null), "neither brokerName nor topic is given");
        refuses(new SetFence("c1", null, "orders", "r", null), "cluster[c1] is given without a brokerName");
        refuses(new SetFence(null, null, "order", "r", null), "topic[order] everywhere does not exist");
        refuses(new SetFence(null, "b", "bills", "r", null), "topic[bills] on broker[b] of cluster[c1] does not exist");
        refuses(new SetFence(null, null, "a/b", "r", null), "topic [a/b] must not have");
        assertThat(server.fences.size()).isZero();
    }

    @Test
    @Tag("31001")
    void reasonsAndTimesThatAreImpossibleAreRefused() {
        server.assertMandatory(DRAIN, "reason");
        refuses(new SetFence(null, "a", null, "r".repeat(257), null), "reason [rrr");
        refuses(new SetFence(null, "a", null, "two\nlines", null), "reason [two?lines] must not have control");
        refuses(new SetFence(null, "a", null, "r", now()), "expiresAt[" + now() + "] is not in the future: the clock");
        refuses(new SetFence(null, "a", null, "r", 1L), "expiresAt[1] is not in the future");
        for (String time : new String[] {"tomorrow", "-1", "99999999999999"}) {
            assertRefused(
                    server.call(31_001, HandlerFixture.with(DRAIN.toExt(), "expiresAt", time)),
                    1,
                    "SET_FENCE: header field expiresAt is [" + time + "]");
        }
        assertThat(server.call(new SetFence(null, "a", null, "r".repeat(256), null))
                        .code())
                .isZero();
    }

    @Test
    @Tag("31001")
    void tooManyFencesAreRefusedWithTheBoundAndTheRemedy() throws Exception {
        List<FenceDecision> many = new ArrayList<>();
        for (int i = 0; i < FenceStore.MAX_DECISIONS; i++) {
            many.add(new FenceDecision(
                    FenceKey.topic("t" + i),
                    new Stamp(now(), 0, "n9"),
                    true,
                    0,
                    new FenceDecision.By("x", null),
                    "",
                    null));
        }
        server.fences.merge(many);

        Reply response = server.call(DRAIN);

        assertRefused(response, 1, "SET_FENCE of broker[a] of cluster[c1] refused: there would be 5001 fences");
        assertThat(response.remark()).contains("at most 5000").contains("fence brokers");
    }

    @Test
    @Tag("31002")
    void liftingOneFenceKeepsTheOthers() {
        server.call(DRAIN);
        server.call(new SetFence(null, "a", "bills", "move", null));
        server.call(new SetFence(null, null, "orders", "move", null));

        assertThat(server.call(new LiftFence(null, "a", null, "done")).ext()).isEqualTo(ExtFields.of("affected", "2"));
        assertThat(permissions("bills")).containsExactly(4);
        assertThat(server.call(new LiftFence("c1", "a", "bills", null)).ext()).isEqualTo(ExtFields.of("affected", "1"));
        assertThat(permissions("bills")).containsExactly(6);
        assertThat(permissions("orders")).containsExactly(4, 4);
        assertThat(server.call(new LiftFence(null, null, "orders", null)).ext())
                .isEqualTo(ExtFields.of("affected", "2"));
        assertThat(permissions("orders")).containsExactly(6, 6);
    }

    @Test
    @Tag("31002")
    void fenceOfAnOfflineBrokerOrTopicCanBeLifted() {
        server.call(DRAIN);
        server.call(new SetFence(null, null, "bills", "move", null));
        server.call(new UnregisterBroker("a", "a:10911", "c1", 0));

        assertThat(server.call(new LiftFence(null, "a", null, null)).ext()).isEqualTo(ExtFields.of("affected", "0"));
        assertThat(server.call(new LiftFence(null, null, "bills", null)).ext())
                .isEqualTo(ExtFields.of("affected", "0"));
        assertThat(list()).isEmpty();
    }

    @Test
    @Tag("31002")
    void liftingAMissingFenceIsRejectedByName() {
        server.call(DRAIN);
        lifts(new LiftFence(null, "b", null, null), "no fence holds on broker[b]; see LIST_FENCES");
        lifts(new LiftFence("c2", "a", null, null), "no fence holds on broker[a] of cluster[c2]; see LIST_FENCES");
        lifts(new LiftFence(null, null, "orders", null), "no fence holds on topic[orders] everywhere; see");
        lifts(new LiftFence(null, null, null, null), "neither brokerName nor topic is given");
        lifts(new LiftFence(null, "a", null, "r".repeat(257)), "reason [rrr");
        assertThat(list()).hasSize(1);
    }

    @Test
    @Tag("31002")
    void aLiftThatCannotBeStoredIsRefusedAndChangesNothing() throws Exception {
        server.call(DRAIN);
        breakDirectory();

        assertRefused(
                server.call(new LiftFence(null, "a", null, null)),
                1,
                "LIFT_FENCE of broker[a] of cluster[c1] refused: it could not be stored");
        assertThat(permissions("bills")).containsExactly(4);
    }

    @Test
    @Tag("31003")
    void onlyActiveFencesAreListed() {
        assertThat(list()).isEmpty();
        server.call(DRAIN);
        server.call(new WipeWritePermission("b"));
        server.call(new AddWritePermission("b"));

        DecisionList list = DecisionList.decode(server.call(new ListFences()).body());

        assertThat(list.nowMillis()).isEqualTo(now());
        assertThat(list.decisions()).extracting(FenceDecision::key).containsExactly(FenceKey.broker("c1", "a"));
    }

    private void refuses(SetFence request, String why) {
        assertRefused(server.call(request), 1, "SET_FENCE refused: " + why);
    }

    private void lifts(LiftFence request, String why) {
        assertRefused(server.call(request), 1, "LIFT_FENCE refused: " + why);
    }

    private List<FenceDecision> list() {
        return DecisionList.decode(server.call(new ListFences()).body()).decisions();
    }

    private long now() {
        return server.clock.wallMillis();
    }

    private List<Integer> permissions(String topic) {
        return RouteCodec.decode(
                        server.call(new GetRouteInfo(topic, true, false, null)).body())
                .queues()
                .stream()
                .map(QueueData::permission)
                .toList();
    }

    @Test
    void storageFailureLogsAreRateLimited() throws Exception {
        breakDirectory();

        try (LogLines lines = new LogLines("io.pharos.nameserver")) {
            for (int i = 0; i < 60; i++) {
                assertThat(server.call(new WipeWritePermission("a")).code()).isEqualTo(1);
            }

            assertThat(lines.of("fence not stored request=[stop-write of broker[a] of cluster[c1]]"))
                    .hasSize(20);
        }
    }

    private void breakDirectory() throws Exception {
        Path data = directory.resolve("fences");
        if (Files.exists(data)) {
            Files.move(data, directory.resolve("elsewhere"));
        }
        Files.writeString(data, "in the way");
    }
}
