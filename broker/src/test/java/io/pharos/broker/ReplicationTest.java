package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.remoting.ha.internal.HaSocket;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Masters and slaves with fixed roles. */
@Tag(Tags.INTEGRATION)
class ReplicationTest {
    private static final String[] SYNC = {"brokerRole", "SYNC_MASTER", "inSyncReplicas", "2"};
    private static final String LARGE = "x".repeat(300_000);

    @TempDir
    private Path folder;

    private GroupRig group;

    @BeforeEach
    void start() throws Exception {
        group = new GroupRig(folder, false);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private void ok(Broker broker, Request request) throws Exception {
        Command response = group.rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private List<String> fill(Broker master, int count) throws Exception {
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sent.add(i + LARGE);
            assertThat(group.send(master, i + LARGE).code()).isZero();
        }
        return sent;
    }

    private static List<Integer> hashes(List<String> bodies) {
        return bodies.stream().map(String::hashCode).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ASYNC_FLUSH", "SYNC_FLUSH"})
    void slaveHasEverySynchronousSendAcrossSegments(String flush) throws Exception {
        Broker master = group.start(0, SYNC);
        Broker slave = group.slave(1, "flushDiskType", flush);
        group.awaitSlaves(master, 1);
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            sent.add(i + LARGE);
            Command response = group.send(master, i + LARGE);
            assertThat(response.code()).isZero();
            assertThat(group.rig
                            .ask(slave, new GetMaxOffset("T", 0, true))
                            .ext()
                            .get("offset"))
                    .isEqualTo(Integer.toString(i + 1));
        }
        assertThat(hashes(group.bodies(slave))).isEqualTo(hashes(sent));
        assertThat(GroupRig.page(slave, "/readyz")).startsWith("200").contains("slave of " + master.address());
        assertThat(GroupRig.page(master, "/metrics")).containsPattern("pharos_replica_in_sync_slaves\\S* 1.0");
    }

    @Test
    void requiredSlaveThatIsMissingIsReported() throws Exception {
        Broker master = group.start(0, SYNC);
        assertThat(group.send(master, "alone").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
        assertThat(GroupRig.page(master, "/readyz")).startsWith("503").contains("inSyncReplicas is 2");
    }

    @Test
    void syncMasterWithoutInSyncReplicasAcceptsSendsAlone() throws Exception {
        assertThat(group.send(group.start(0, "brokerRole", "SYNC_MASTER"), "alone")
                        .code())
                .isZero();
    }

    @Test
    void emptySlaveGetsMessagesTopicsGroupsAndOffsets() throws Exception {
        Broker master = group.start(0);
        List<String> sent = fill(master, 8);
        group.bodies(master);
        ok(master, new UpdateConsumerOffset("consumers", "T", 0, 5));

        Broker slave = group.slave(1, "autoCreateSubscriptionGroup", "false");
        group.awaitCaughtUp(master, slave);

        // The offset is the last change, so a slave that has applied it knows the topic and the group too.
        await().until(() -> group.offset(slave, "consumers") == 5);
        assertThat(hashes(group.bodies(slave))).isEqualTo(hashes(sent));
        assertThat(group.send(slave, "no")).extracting(Command::code).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void progressOnTheSlaveSurvivesItsRestartAndTheMastersReturn() throws Exception {
        Broker first = group.start(0);
        Broker slave = group.slave(1);
        fill(first, 4);
        group.bodies(first);
        ok(first, new UpdateConsumerOffset("consumers", "T", 0, 1));
        group.awaitCaughtUp(first, slave);
        first.close();
        assertThat(group.bodies(slave)).hasSize(4);
        ok(slave, new UpdateConsumerOffset("consumers", "T", 0, 3));
        slave.close();

        Broker again = group.slave(1);
        Broker master = group.start(0);

        await().until(() -> group.offset(master, "consumers") == 3);
        await().pollDelay(Duration.ZERO)
                .untilAsserted(
                        () -> assertThat(group.offset(again, "consumers")).isEqualTo(3));
    }

    @Test
    void deletedTopicStartsAnewOnTheSlaveToo() throws Exception {
        Broker master = group.start(0);
        Broker slave = group.slave(1);
        fill(master, 2);
        group.bodies(master);
        ok(master, new UpdateConsumerOffset("consumers", "T", 0, 2));
        await().until(() -> group.offset(slave, "consumers") == 2);

        ok(master, new DeleteTopicInBroker("T"));
        group.send(master, "new");

        await().untilAsserted(() -> assertThat(group.bodies(slave)).containsExactly("new"));
        await().until(() -> group.offset(slave, "consumers") == -1);
    }

    @Test
    void slaveThatRestartsDuringItsFirstCopyGetsNoDeletedMessages() throws Exception {
        Broker master = group.start(0);
        fill(master, 5);
        ok(master, new DeleteTopicInBroker("T"));
        group.rig.send(master, "Other", "kept", "");
        group.interruptFirstCopy(0, 1, () -> group.slave(1));

        Broker slave = group.slave(1);
        group.awaitCaughtUp(master, slave);

        assertThat(maxOffset(slave, "Other")).isEqualTo("1");
        assertThat(maxOffset(slave, "T")).isEqualTo("0");
    }

    /** Starts a master whose log has two segments of messages of a deleted topic, but no record of the deletion. */
    private Broker takeOverWithADeletedTopic() throws Exception {
        try (Broker former = group.start(0)) {
            fill(former, 5);
            group.rig.send(former, "Other", "kept", "");
        }
        group.deleteQueuesLikeApache(0, "T");
        return group.start(0);
    }

    @Test
    void topicThatApacheDeletedStaysEmptyOnEachGenerationOfSlaves() throws Exception {
        Broker master = takeOverWithADeletedTopic();
        for (int number = 1; number <= 2; number++) {
            try (Broker slave = group.slave(number)) {
                group.awaitCaughtUp(master, slave);
                awaitQueuesCompared(number);
                assertThat(maxOffset(slave, "T")).isEqualTo("0");
            }
            master.close();
            master = group.start(number);
        }

        group.send(master, "new");

        assertThat(group.bodies(master)).containsExactly("new");
        assertThat(maxOffset(master, "Other")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void interruptedFirstCopyKeepsOnlyTheNewMessagesOfATopicThatApacheDeleted(int newMessages) throws Exception {
        Broker master = takeOverWithADeletedTopic();
        group.interruptFirstCopy(0, 1, () -> group.slave(1));
        fill(master, newMessages);
        group.rig.send(master, "Later", "kept", "");

        Broker slave = group.slave(1);
        group.awaitCaughtUp(master, slave);
        awaitQueuesCompared(1);

        await().untilAsserted(() -> assertThat(maxOffset(slave, "Later")).isEqualTo("1"));
        assertThat(maxOffset(slave, "T")).isEqualTo(Integer.toString(newMessages));
    }

    @Test
    void queueListOfAnotherLogEmptiesNothing() throws Exception {
        Broker master = takeOverWithADeletedTopic();
        group.interruptFirstCopy(0, 1, () -> group.slave(1));
        master.close();
        try (Broker other = group.start(2)) {
            fill(other, 8);
        }
        Files.createDirectories(group.directory(2).resolve("replication"));
        Files.copy(queueList(1), queueList(2));

        Broker slave = group.slave(2);
        awaitQueuesCompared(2);

        assertThat(maxOffset(slave, "T")).isEqualTo("8");
    }

    private Path queueList(int number) {
        return group.directory(number).resolve("replication/master-queues");
    }

    private void awaitQueuesCompared(int number) {
        await().until(() -> Files.notExists(queueList(number)));
    }

    private String maxOffset(Broker broker, String topic) throws Exception {
        return group.rig.ask(broker, new GetMaxOffset(topic, 0, true)).ext().get("offset");
    }

    @Test
    void promotedSlaveDeliversEachDelayedMessageOnce() throws Exception {
        Broker master = group.start(0, "messageDelayLevel", "1s 1h");
        Broker slave = group.slave(1, "messageDelayLevel", "1s 1h");
        group.rig.send(master, "T", "delivered", "DELAY\u00011\u0002");
        group.rig.send(master, "T", "pending", "DELAY\u00012\u0002");
        await().until(() -> group.bodies(slave).contains("delivered"));
        master.close();
        assertThat(slave.stop().isNothing()).isTrue();

        Broker promoted = group.start(1, "messageDelayLevel", "1s 1s");

        await().untilAsserted(() -> assertThat(group.bodies(promoted)).containsExactly("delivered", "pending"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void divergedSlaveStopsAndKeepsItsMessages(int messagesOfTheNewLog) throws Exception {
        Broker first = group.start(0);
        Broker slave = group.slave(1);
        List<String> sent = fill(first, 2);
        group.awaitCaughtUp(first, slave);
        slave.close();
        first.close();
        group.wipe(0);
        fill(group.start(0), messagesOfTheNewLog);

        Broker diverged = group.slave(1);

        await().untilAsserted(() -> assertThat(group.problem(diverged)).contains("diverged", "nothing was deleted"));
        assertThat(hashes(group.bodies(diverged))).isEqualTo(hashes(sent));
        assertThat(GroupRig.page(diverged, "/readyz")).startsWith("503");
    }

    @Test
    void slaveWithAnExpiredLogCopiesWhatIsRetained() throws Exception {
        Broker master = group.start(0, "flushConsumerOffsetInterval", "100");
        Broker slave = group.slave(1);
        group.send(master, "expires");
        group.awaitCaughtUp(master, slave);
        slave.close();
        fill(master, 8);
        group.setClockAhead(Duration.ofDays(4));
        await().until(() -> {
            ok(master, new CleanUp(CleanUp.What.EXPIRED_LOG));
            return group.info(master).get("commitLogMinOffset").equals("2097152");
        });

        Broker behind = group.slave(1);
        group.awaitCaughtUp(master, behind);

        assertThat(group.info(behind)).containsEntry("commitLogMinOffset", "2097152");
        assertThat(hashes(group.bodies(behind))).hasSize(2).isEqualTo(hashes(group.bodies(master)));
    }

    @Test
    void otherSegmentSizeIsNamed() throws Exception {
        group.start(0);
        Broker slave = group.slave(1, "mappedFileSizeCommitLog", "2097152");
        await().untilAsserted(() -> assertThat(group.problem(slave)).contains("mappedFileSizeCommitLog is 2097152"));
    }

    @Test
    void secondSlaveWithTheSameIdIsNoSecondCopy() throws Exception {
        Broker master = group.start(0, "brokerRole", "SYNC_MASTER", "inSyncReplicas", "3");
        group.slave(1);
        group.awaitSlaves(master, 1);
        Broker twin = group.slave(2, "brokerId", "1");

        await().untilAsserted(() -> assertThat(group.problem(twin)).contains("brokerId 1 is in use"));
        assertThat(group.send(master, "a").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
    }

    @Test
    void strangerGetsNoBytes() throws Exception {
        Broker master = group.start(0);
        group.send(master, "secret");
        try (HaSocket stranger = classic(master)) {
            assertThatThrownBy(() -> {
                        stranger.writeOffset(0);
                        stranger.readData();
                    })
                    .isInstanceOf(IOException.class);
        }
        Command refusal = group.rig.ask(master, new OpenReplication("b", 1, "127.0.0.1:1", 0, 0, false));
        assertThat(refusal.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(refusal.remark()).contains("haAllow");
        assertThat(group.rig.ask(master, new FetchLog(1, 0, 0)).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void registeringDoesNotGetAroundClientRules() throws Exception {
        group.start(0, "clientAllow", "192.0.2.1");
        Broker slave = group.slave(1);
        await().untilAsserted(() -> assertThat(group.problem(slave)).contains("may not consume"));
    }

    @Test
    void silentSlaveTimesOutAndItsTwoConnectionsCountOnce() throws Exception {
        Broker master = group.start(0, "brokerRole", "SYNC_MASTER", "haAllow", "127.0.0.1", "slaveTimeout", "100");
        try (HaSocket first = classic(master);
                HaSocket second = classic(master)) {
            first.writeOffset(0);
            first.readData();
            second.writeOffset(0);
            second.readData();
            group.awaitSlaves(master, 1);

            assertThat(group.send(master, "a").code()).isEqualTo(ResponseCode.FLUSH_SLAVE_TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void offsetBeyondTheLogAcknowledgesNothing(boolean asFirstReport) throws Exception {
        Broker master = group.start(0, "brokerRole", "SYNC_MASTER", "inSyncReplicas", "2", "haAllow", "127.0.0.1");
        try (HaSocket liar = classic(master)) {
            if (!asFirstReport) {
                liar.writeOffset(0);
                liar.readData();
            }
            liar.writeOffset(1L << 40);
            await().until(() -> isClosed(liar));
        }
        assertThat(group.send(master, "a").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
    }

    @Test
    void slaveThatHasNotCaughtUpHoldsUpNoSend() throws Exception {
        Broker master = group.start(0, "brokerRole", "SYNC_MASTER", "haAllow", "127.0.0.1", "slaveTimeout", "100");
        group.send(master, "before");
        try (HaSocket slave = classic(master)) {
            slave.writeOffset(0);
            slave.readData();

            assertThat(group.send(master, "a").code()).isZero();
        }
    }

    @Test
    void halfAReportIsNoSlave() throws Exception {
        Broker master = group.start(0, "haAllow", "127.0.0.1", "haHousekeepingInterval", "1000");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), master.port() + 1)) {
            socket.getOutputStream().write(new byte[4]);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(group.haStatus(master)).contains("\"haConnectionInfo\":[]");
    }

    private static boolean isClosed(HaSocket socket) {
        try {
            socket.readData();
            return false;
        } catch (IOException closed) {
            return true;
        }
    }

    private static HaSocket classic(Broker master) throws IOException {
        return HaSocket.connect("127.0.0.1:" + (master.port() + 1), BrokerRig.TIMEOUT);
    }
}
