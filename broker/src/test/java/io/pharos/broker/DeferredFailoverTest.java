package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.message.SysFlag;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions and timers across changes of master. */
@Tag(Tags.INTEGRATION)
class DeferredFailoverTest {
    private static final String[] SETTINGS = {"minInSyncReplicas", "1"};

    private GroupRig group;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        group = new GroupRig(folder, true);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private SendMessage.Answer send(Broker broker, String body, String name, String value) throws Exception {
        Command response =
                group.rig.send(broker, "T", body, MessageProperties.format(Map.of("UNIQ_KEY", body, name, value)));
        assertThat(response.code()).as(response.remark()).isZero();
        return SendMessage.Answer.from(response.ext());
    }

    private RecallMessage timer(Broker broker, String body, int hours) throws Exception {
        return new RecallMessage(
                "",
                "T",
                Objects.requireNonNull(send(broker, body, "TIMER_DELAY_SEC", Integer.toString(hours * 3_600))
                        .recallHandle()));
    }

    private EndTransaction half(Broker broker, String body, int decision) throws Exception {
        SendMessage.Answer half = send(broker, body, "TRAN_MSG", "true");
        return new EndTransaction(
                "T",
                "producers",
                half.queueOffset(),
                MessageId.parse(half.msgId()).physicalOffset(),
                decision,
                false,
                body);
    }

    private void ok(Broker broker, Request request) throws Exception {
        Command response = group.rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private void elect(Broker broker, long id) {
        group.elect(id, false);
        group.awaitServing(broker);
    }

    @Test
    void promotedSlaveAcceptsOneLateCommitOfADiscardedTransaction() throws Exception {
        Broker first = group.start(1, SETTINGS);
        group.sendUntilStored(first, "plain");
        EndTransaction before = half(first, "before", SysFlag.COMMIT);
        EndTransaction after = half(first, "after", SysFlag.COMMIT);
        group.setClockAhead(Duration.ofDays(3));
        await().until(() -> "0".equals(group.info(first).get("pharosOpenTransactions")));
        Broker second = group.start(2, SETTINGS);
        group.awaitSlaves(first, 1);
        ok(first, before);

        elect(second, 2);
        group.rig.ask(second, before);
        ok(second, after);

        assertThat(group.bodies(second)).containsExactly("plain", "before", "after");
    }

    @Test
    void aPromotedSlaveFinishesWhatItReceivedBySnapshotAndByLog() throws Exception {
        Broker first = group.start(1, SETTINGS);
        group.sendUntilStored(first, "plain");
        timer(first, "old timer", 1);
        RecallMessage oldRecall = timer(first, "old recalled", 1);
        EndTransaction oldCommit = half(first, "old half", SysFlag.COMMIT);
        Broker second = group.start(2, SETTINGS);
        group.awaitSlaves(first, 1);
        timer(first, "new timer", 2);
        ok(first, timer(first, "new recalled", 1));
        EndTransaction done = half(first, "committed before", SysFlag.COMMIT);
        ok(first, done);
        EndTransaction rollback = half(first, "rolled back", SysFlag.ROLLBACK);

        elect(second, 2);
        // The former master relays them.
        for (Request request : List.of(done, oldCommit, rollback, oldRecall)) {
            ok(first, request);
        }
        group.setClockAhead(Duration.ofHours(1));
        await().untilAsserted(() ->
                assertThat(group.bodies(second)).containsExactly("plain", "committed before", "old half", "old timer"));

        group.awaitSlaves(second, 1);
        elect(first, 1);
        ok(first, oldCommit);
        group.setClockAhead(Duration.ofHours(3));
        for (Broker replica : List.of(first, second)) {
            await().untilAsserted(() -> {
                assertThat(group.info(replica))
                        .containsEntry("timerCongestNum", "0")
                        .containsEntry("pharosOpenTransactions", "0");
                assertThat(group.bodies(replica))
                        .containsExactly("plain", "committed before", "old half", "old timer", "new timer");
            });
        }
    }

    private void setTimer(Broker broker, String name, String body) throws Exception {
        Command response = group.rig.send(
                broker,
                "T",
                body,
                MessageProperties.format(Map.of(TimerNames.PROPERTY, name, "TIMER_DELAY_SEC", "3600")));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    @Test
    void promotedSlaveKnowsTheNamesThatItReceivedBySnapshotAndByLog() throws Exception {
        Broker first = group.start(1, SETTINGS);
        group.sendUntilStored(first, "plain");
        for (String name : List.of("a", "b", "c")) {
            setTimer(first, name, name + "1");
        }
        Broker second = group.start(2, SETTINGS);
        group.awaitSlaves(first, 1);
        setTimer(first, "a", "a2");
        setTimer(first, "d", "d1");

        elect(second, 2);
        setTimer(second, "b", "b2");
        // The former master relays them.
        for (String name : List.of("c", "d")) {
            assertThat(CancelTimer.Answer.from(group.rig
                                    .ask(first, new CancelTimer("T", name))
                                    .ext())
                            .cancelled())
                    .isTrue();
        }
        group.awaitSlaves(second, 1);
        elect(first, 1);
        group.setClockAhead(Duration.ofHours(2));

        for (Broker replica : List.of(first, second)) {
            await().untilAsserted(() -> {
                assertThat(group.info(replica)).containsEntry("timerCongestNum", "0");
                assertThat(group.bodies(replica)).containsExactly("plain", "a2", "b2");
            });
        }
    }

    @Test
    void retryIsDeliveredAlthoughItsGroupJoinedWhileTheMasterLackedSlaves() throws Exception {
        Broker first = group.start(1);
        group.awaitId(first, 1);
        Broker second = group.start(2);
        group.sendUntilStored(first, "fails");
        second.close();
        await().until(() -> !group.problem(first).isEmpty());
        Membership member = GroupFixture.member("g", Subscription.toTags("T", "*", 1));
        ok(first, HeartBeat.of(new HeartBeatBody("c", new TreeSet<>(), new TreeMap<>(Map.of("g", member)), 0, false)));
        assertThat(first.core().topic("%RETRY%g")).as("no record can create it").isNull();
        Broker returned = group.start(2);
        group.sendUntilStored(first, "slaves are back");
        long offset = Records.of(group.rig.ask(first, BrokerRig.pull("T", 0, 0)).body())
                .get(0)
                .physicalOffset();
        ok(first, new SendBack(offset, "g", 18, null, null, false, 16));

        elect(returned, 2);
        group.setClockAhead(Duration.ofHours(3));

        await().untilAsserted(() -> assertThat(
                        BrokerRig.bodies(group.rig.ask(returned, BrokerRig.pull("%RETRY%g", 0, 0))))
                .containsExactly("fails"));
    }
}
