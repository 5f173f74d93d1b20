package io.pharos.app.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica's disk loses or corrupts data. The steps are those of storage.md and failover.md. */
@Tag(Tags.INTEGRATION)
class DiskFaultsTest {
    private static final int LARGE = 300_000;

    @TempDir
    private Path directory;

    private ReplicaRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    private List<String> groupWithMessages(int replicas, int count, int bytes, String... settings) throws Exception {
        rig = new ReplicaRig(directory, 1, settings);
        rig.startGroup(replicas);
        List<String> sent = new ArrayList<>(rig.send(1, "m", count, bytes));
        rig.awaitHealthy();
        return sent;
    }

    @Test
    void replicaThatLostItsLogIsNotElectedAndCopiesIt() throws Exception {
        List<String> sent = groupWithMessages(3, 100, 10);
        rig.crash(1, 2, 3);
        rig.moveAway(rig.directory(3).resolve("commitlog"));
        assertThatThrownBy(() -> rig.start(3)).hasMessageContaining("consumequeue away");
        rig.moveAway(rig.directory(3).resolve("consumequeue"));

        rig.start(3);
        rig.start(2);

        assertThat(rig.awaitHealthy()).isEqualTo(2);
        rig.start(1);
        rig.awaitMessagesEverywhere(sent);
        rig.awaitOutput("broker elect b --replica 3", "is the master of b");
        assertThat(rig.awaitHealthy()).isEqualTo(3);
        sent.addAll(rig.send(3, "after", 1, 10));
        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void onlyMemberThatLostItsLogIsNotPreferredToAReplicaOutsideTheSet() throws Exception {
        List<String> sent = groupWithMessages(2, 5, 10, "minInSyncReplicas=1");
        rig.stop(2);
        await().until(() -> rig.info(1, "pharosSyncStateSet").equals("1"));
        rig.crash(1);
        rig.moveAway(rig.directory(1).resolve("commitlog"));
        rig.moveAway(rig.directory(1).resolve("consumequeue"));
        rig.start(1);
        rig.awaitOutput("broker elect b --force --yes", "no running replica has any data");

        rig.start(2);

        rig.forceElection("", 2);
        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void masterThatLacksTheStartOfItsLogGivesWayAndCopiesItOnceTheGroupCanSpareIt() throws Exception {
        List<String> sent = groupWithMessages(2, 8, LARGE);
        rig.crash(1, 2);
        rig.moveAway(rig.segment(1, 0));

        rig.start(1);
        rig.start(2);

        assertThat(rig.awaitHealthy()).isEqualTo(2);
        rig.awaitOutput(
                "doctor",
                "b/1 at",
                "lacks unexpired messages: its log starts at offset 1048576, that of replica 2 at 0");
        assertThat(rig.run("cluster"))
                .contains("LOG-EPOCH LOG-START LOG-END", " 1048576 " + rig.info(1, "commitLogMaxOffset"));
        rig.awaitOutput("broker elect b --replica 1", "lacks data that the master has");

        rig.start(3);

        rig.awaitMessagesEverywhere(sent);
        rig.awaitHealthy();
        assertThat(rig.run("doctor")).doesNotContain("lacks");
        assertThat(rig.directory(1).resolve("commitlog-displaced")).isNotEmptyDirectory();
    }

    @Test
    void onlySureMemberPassesTheEndOfItsLogOnBeforeItGivesWay() throws Exception {
        List<String> sent = groupWithMessages(3, 8, LARGE, "minInSyncReplicas=1");
        rig.stop(3);
        rig.stop(2);
        sent.addAll(rig.send(1, "last", 2, 10));
        rig.stop(1);
        rig.moveAway(rig.segment(1, 0));

        rig.start(1);
        rig.start(2);

        await().until(() -> rig.info(2, "pharosRole").equals("master"));
        rig.awaitMessagesEverywhere(sent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replicaThatLagsPastRetentionCopiesTheLogAgain(boolean controlled) throws Exception {
        rig = new ReplicaRig(directory, 1, "minInSyncReplicas=1", "enableControllerMode=" + controlled);
        String[] slave = controlled ? new String[0] : new String[] {"brokerRole=SLAVE", "brokerId=1"};
        rig.start(1);
        rig.start(2, slave);
        rig.awaitHealthy();
        rig.send(1, "old", 2, LARGE);
        rig.awaitHealthy();
        rig.stop(2);
        rig.send(1, "expired", 6, LARGE);
        rig.advanceClock(Duration.ofDays(4));
        rig.send(1, "new", 1, 10);
        await().until(() -> {
            rig.broker(1).call(new CleanUp(CleanUp.What.EXPIRED_LOG));
            return rig.info(1, "commitLogMinOffset").equals(Integer.toString(2 * ReplicaRig.SEGMENT));
        });

        rig.start(2, slave);

        rig.awaitMessagesEverywhere(List.of("expired4", "expired5", "new0"));
        // The walk fails if a file is deleted under it.
        await().ignoreException(UncheckedIOException.class).until(() -> {
            try (Stream<Path> files = Files.walk(rig.directory(2).resolve("commitlog-displaced"))) {
                return files.noneMatch(Files::isRegularFile);
            }
        });
    }

    @Test
    void fixedSlaveKeepsTheLastCopyWhenItsMasterHasLostTheLog() throws Exception {
        rig = new ReplicaRig(directory, 1, "enableControllerMode=false");
        rig.start(1);
        rig.start(2, "brokerRole=SLAVE", "brokerId=1");
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.awaitHealthy();
        rig.stop(1);
        rig.awaitOutput("cluster", "LOG-END", " " + rig.info(2, "commitLogMaxOffset") + " ");
        rig.moveAway(rig.directory(1).resolve("commitlog"));
        rig.moveAway(rig.directory(1).resolve("consumequeue"));

        rig.start(1);

        await().until(() -> rig.info(2, "pharosReplicationProblem").contains("may hold the only copy"));
        assertThat(rig.messages(2)).isEqualTo(sent);
    }

    /** A byte of the size, of the magic number, and of the body of the first record in the second segment. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5, 1_000})
    void masterWithACorruptRecordHandsOverAndRepairsItself(int position) throws Exception {
        List<String> sent = groupWithMessages(2, 5, LARGE);
        flip(rig.segment(1, 1), position);

        rig.start(3);

        await().until(() -> Files.mismatch(rig.segment(1, 1), rig.segment(2, 1)) < 0
                && rig.info(1, "pharosRole").equals("slave"));
        assertThat(rig.awaitHealthy()).isNotEqualTo(1);
        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void consumerWaitsForTheRepairOfACorruptRecord() throws Exception {
        List<String> sent = groupWithMessages(2, 5, LARGE);
        rig.stop(2);
        flip(rig.segment(2, 0), 400_000);
        rig.start(2);
        rig.awaitHealthy();

        assertThatThrownBy(() -> rig.messages(2)).isInstanceOf(AdminException.class);

        rig.awaitMessagesEverywhere(sent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void corruptRecordThatNoReplicaHasDoesNotStopANewSlave(boolean controlled) throws Exception {
        List<String> sent = groupWithMessages(1, 5, LARGE, "minInSyncReplicas=1", "enableControllerMode=" + controlled);
        flip(rig.segment(1, 1), 1_000);

        rig.start(2, controlled ? new String[0] : new String[] {"brokerRole=SLAVE", "brokerId=1"});

        sent.remove("m3");
        rig.awaitHealthy();
        rig.awaitMessagesEverywhere(sent);
        assertThat(rig.directory(1).resolve("damaged")).isNotEmptyDirectory();
    }

    @Test
    void doctorReportsACorruptMessageOfABrokerWithoutReplicas() throws Exception {
        List<String> sent = groupWithMessages(1, 5, LARGE, "enableControllerMode=false");
        rig.stop(1);
        flip(rig.segment(1, 0), 400_000);
        rig.start(1);

        sent.remove("m1");
        rig.awaitMessagesEverywhere(sent);
        rig.awaitOutput("doctor", "[disk] b: corrupt messages that consumers have skipped since its start: 1");
    }

    @Test
    void doctorAwaitsNoRepairOfWhatAFixedMasterHasSetAsideAfterACrash() throws Exception {
        List<String> sent = groupWithMessages(1, 5, LARGE, "enableControllerMode=false");
        rig.stop(1);
        tearLog(1, 1, 1_000);
        rig.start(1);
        assertThat(rig.directory(1).resolve("damaged")).isNotEmptyDirectory();
        rig.start(2, "brokerRole=SLAVE", "brokerId=1");

        sent.remove("m3");
        rig.awaitMessagesEverywhere(sent);
        assertThat(rig.run("doctor")).doesNotContain("has a corrupt record");
    }

    /** The torn record is far from the log's end, or within the part that a slave compares with its master's. */
    @ParameterizedTest
    @ValueSource(ints = {LARGE, 1_000})
    void fixedSlaveFetchesWhatAPowerFailureHasTorn(int bytes) throws Exception {
        List<String> sent = groupWithMessages(1, 10, bytes, "enableControllerMode=false");
        rig.start(2, "brokerRole=SLAVE", "brokerId=1");
        rig.awaitMessagesEverywhere(sent);
        rig.stop(2);
        tearLog(2, 0, 5_000);

        rig.start(2, "brokerRole=SLAVE", "brokerId=1");

        assertThat(rig.directory(2).resolve("damaged")).isNotEmptyDirectory();
        sent.addAll(rig.send(1, "later", 1, 10));
        rig.awaitMessagesEverywhere(sent);
        assertThat(rig.run("doctor")).doesNotContain("has a corrupt record");
    }

    @Test
    void fixedSlaveKeepsATornLogThatIsLongerThanItsMasters() throws Exception {
        List<String> sent = groupWithMessages(1, 5, LARGE, "enableControllerMode=false");
        rig.start(2, "brokerRole=SLAVE", "brokerId=1");
        rig.awaitMessagesEverywhere(sent);
        rig.stop(2);
        rig.stop(1);
        rig.moveAway(rig.directory(1));
        tearLog(2, 0, 400_000);

        rig.start(1);
        rig.start(2, "brokerRole=SLAVE", "brokerId=1");

        await().until(() -> rig.info(2, "pharosReplicationProblem").contains("may hold the only copy"));
        sent.remove("m1");
        assertThat(rig.messages(2)).isEqualTo(sent);
    }

    /** The replica with the longest log is elected, and hands over before it serves because that log is torn. */
    @Test
    void consumerOfLostMessagesIsMovedBackByTheSuccessorOfAMasterThatNeverServed() throws Exception {
        groupWithMessages(3, 6, LARGE);
        rig.crash(1, 2, 3);
        tearLog(2, 1, 400_000);
        for (int replica : new int[] {1, 3}) {
            Files.deleteIfExists(rig.segment(replica, 2));
            Files.delete(rig.segment(replica, 1));
            Files.delete(rig.directory(replica).resolve("checkpoint"));
        }

        rig.launch(2);
        rig.launch(1);
        await().until(() -> rig.info(2, "pharosReplicationProblem").contains("has no master"));
        rig.launch(3);

        int master = rig.awaitHealthy();
        rig.send(master, "new", 4, 10);
        var pull = new PullMessage(
                false, "g", ReplicaRig.TOPIC, 0, 8, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
        Command response = rig.admin().call(rig.replica(master).address(), pull, ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(response.ext()).nextOffset()).isEqualTo(6);
    }

    @Test
    void replicaThatLostItsSnapshotsCopiesTheState() throws Exception {
        groupWithMessages(3, 1, 10);
        rig.send(1, "timer", 4, 10, "TIMER_DELAY_SEC=3600");
        rig.awaitHealthy();
        rig.crash(1, 2, 3);
        rig.moveAway(rig.directory(1).resolve("config"));

        rig.start(1);
        rig.start(2);

        assertThat(rig.awaitHealthy()).isEqualTo(2);
        rig.awaitOutput("broker elect b --replica 1", "is the master of b");
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.info(1, "timerCongestNum")).isEqualTo("4"));
    }

    /** Leaves the files of a stopped replica as a power failure does that loses a page before the log's last ones. */
    private void tearLog(int replica, int segment, long position) throws IOException {
        flip(rig.segment(replica, segment), position);
        Files.delete(rig.directory(replica).resolve("checkpoint"));
        Files.writeString(rig.directory(replica).resolve("abort"), "");
    }

    private static void flip(Path path, long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int value = file.read();
            file.seek(position);
            file.write(value ^ 1);
        }
    }
}
