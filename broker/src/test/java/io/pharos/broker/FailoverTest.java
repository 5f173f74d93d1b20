package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers in controller mode, with one controller. */
@Tag(Tags.INTEGRATION)
class FailoverTest {
    @TempDir
    private Path folder;

    private GroupRig group;

    @BeforeEach
    void start() throws Exception {
        group = new GroupRig(folder, true);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    /** Replicas 1 to n, with the first as the master. */
    private List<Broker> replicas(int count, String... settings) throws Exception {
        List<Broker> all = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            Broker broker = group.start(number, settings);
            all.add(broker);
            group.awaitId(broker, number);
        }
        group.awaitSlaves(all.get(0), count - 1);
        for (Broker broker : all) {
            await().untilAsserted(() -> assertThat(group.problem(broker)).isEmpty());
        }
        return all;
    }

    private Command elect(long id, boolean force) throws Exception {
        return group.rig
                .asking(group.controller(), new ElectMaster("b", id, force))
                .get();
    }

    private boolean isMaster(Broker broker) throws Exception {
        return group.info(broker).get("pharosRole").equals("master");
    }

    @Test
    void electionByHandFailsNoSendAndKeepsTheOrder() throws Exception {
        List<Broker> replicas = replicas(3);
        Broker first = replicas.get(0);
        List<String> sent = new ArrayList<>();
        for (long target : new long[] {2, 3, 1}) {
            // The controller refuses an election after it has paused, and while the target is not in sync.
            CompletableFuture<Command> election = CompletableFuture.supplyAsync(
                    () -> await().pollDelay(Duration.ZERO)
                            .until(() -> elect(target, false), response -> response.code() == 0),
                    task -> new Thread(task).start());
            for (int after = 0; after < 20; after += election.isDone() ? 1 : 0) {
                sent.add("m" + sent.size());
                Command response = group.send(first, sent.get(sent.size() - 1));
                assertThat(response.code()).as(response.remark()).isZero();
            }
            assertThat(election.get().ext().get("masterBrokerId"))
                    .as(election.get().remark())
                    .isEqualTo(Long.toString(target));
            await().until(() -> isMaster(replicas.get((int) target - 1)));
        }
        for (Broker replica : replicas) {
            await().untilAsserted(() -> assertThat(group.bodies(replica)).isEqualTo(sent));
        }
    }

    @Test
    void stoppedMasterHandsOverTopicsOffsetsAndDelays() throws Exception {
        List<Broker> replicas = replicas(3, "messageDelayLevel", "3s");
        Broker first = replicas.get(0);
        group.sendUntilStored(first, "now");
        group.bodies(first);
        group.rig.ask(first, new UpdateConsumerOffset("consumers", "T", 0, 1));
        group.rig.send(first, "T", "later", "DELAY\u00011\u0002");

        first.close();

        await().until(() -> isMaster(replicas.get(1)) || isMaster(replicas.get(2)));
        Broker next = isMaster(replicas.get(1)) ? replicas.get(1) : replicas.get(2);
        group.awaitServing(next);
        await().untilAsserted(() -> assertThat(group.bodies(next)).containsExactly("now", "later"));
        assertThat(group.offset(next, "consumers")).isEqualTo(1);
        group.sendUntilStored(next, "after");
        Broker back = group.start(1);
        await().untilAsserted(() -> assertThat(group.bodies(back)).containsExactly("now", "later", "after"));
    }

    @Test
    void queueLocksKeepTheirOwnersAtTheNextMaster() throws Exception {
        List<Broker> replicas = replicas(2);
        Broker first = replicas.get(0);
        Broker second = replicas.get(1);
        group.sendUntilStored(first, "creates the topic");
        assertThat(lock(first, false, "owner", 0, 1)).containsExactly(0, 1);
        assertThat(lock(first, true, "owner", 1)).isEmpty();

        group.elect(2, false);
        group.awaitServing(second);
        assertThat(lock(second, false, "rival", 0, 1)).containsExactly(1);
        assertThat(lock(second, false, "owner", 0, 1)).containsExactly(0);
        assertThat(lock(second, true, "owner", 0)).isEmpty();

        first.close();
        Broker restarted = group.start(1);
        group.awaitCaughtUp(second, restarted);
        group.elect(1, false);
        group.awaitServing(restarted);
        assertThat(lock(restarted, false, "third", 0, 1)).containsExactly(0);
    }

    /** Returns the ids of the granted queues. */
    private List<Integer> lock(Broker broker, boolean unlock, String client, Integer... queueIds) throws Exception {
        SortedSet<MessageQueue> queues = new TreeSet<>();
        Stream.of(queueIds).forEach(id -> queues.add(new MessageQueue("T", "b", id)));
        Command response = group.rig.ask(broker, new LockQueues(unlock, "orderly", client, queues, false));
        assertThat(response.code()).as(response.remark()).isZero();
        return unlock
                ? List.of()
                : LockQueues.Answer.decode(response.body()).locked().stream()
                        .map(MessageQueue::queueId)
                        .toList();
    }

    @Test
    void tooFewReplicasRefuseSendsWithTheReason() throws Exception {
        List<Broker> replicas = replicas(2);
        group.sendUntilStored(replicas.get(0), "kept");
        replicas.get(1).close();
        await().until(() -> !group.problem(replicas.get(0)).isEmpty());

        Command refusal = group.send(replicas.get(0), "refused");

        assertThat(refusal.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(refusal.remark()).contains("too few replicas: 1 in sync", "minInSyncReplicas is 2");
        group.wipe(2);
        group.start(2);
        group.sendUntilStored(replicas.get(0), "again");
        assertThat(group.bodies(replicas.get(0))).containsExactly("kept", "again");
    }

    @Test
    void singleCopyGoesOnAloneIfAllowed() throws Exception {
        List<Broker> replicas = replicas(2, "minInSyncReplicas", "1");
        replicas.get(1).close();
        group.sendUntilStored(replicas.get(0), "alone");
        assertThat(group.bodies(replicas.get(0))).containsExactly("alone");
    }

    @Test
    void healthyGroupServesWithoutTheControllerAndAgreesWithItAfterwards() throws Exception {
        List<Broker> replicas = replicas(2);
        group.nameServer().stop();
        assertThat(group.send(replicas.get(0), "without").code()).isZero();
        assertThat(group.send(replicas.get(1), "relayed").code()).isZero();

        group.nameServer().start();

        group.elect(2, false);
        group.awaitServing(replicas.get(1));
        assertThat(group.send(replicas.get(1), "after").code()).isZero();
        assertThat(group.bodies(replicas.get(1))).containsExactly("without", "relayed", "after");
    }

    @Test
    void copiedIdentityIsRefused() throws Exception {
        List<Broker> replicas = replicas(2);
        Path source = group.directory(2).resolve("replication");
        Path copy = Files.createDirectories(group.directory(3).resolve("replication"));
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }

        Broker twin = group.start(3);

        await().untilAsserted(() -> assertThat(group.problem(twin))
                .contains("runs at " + replicas.get(1).address(), "start it empty"));
        assertThat(group.send(replicas.get(0), "unharmed").code()).isZero();
    }

    @Test
    void replicaOutsideTheSetIsElectedOnlyByForce() throws Exception {
        List<Broker> replicas = replicas(2, "minInSyncReplicas", "1");
        group.sendUntilStored(replicas.get(0), "both");
        replicas.get(1).close();
        group.sendUntilStored(replicas.get(0), "lost");
        replicas.get(0).close();
        Broker stale = group.start(2, "minInSyncReplicas", "1");
        group.awaitId(stale, 2);

        await().pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        assertThat(elect(2, false).remark()).contains("may lack acknowledged messages", "--force"));
        group.elect(2, true);
        group.sendUntilStored(stale, "new");

        Broker former = group.start(1, "minInSyncReplicas", "1");
        await().untilAsserted(() -> assertThat(group.bodies(former)).containsExactly("both", "new"));
    }

    @Test
    void truncatedStateIsReplacedEvenAfterARestart() throws Exception {
        List<Broker> replicas = replicas(2, "minInSyncReplicas", "1");
        group.sendUntilStored(replicas.get(0), "both");
        replicas.get(1).close();
        group.sendUntilStored(replicas.get(0), "lost");
        assertThat(group.rig.send(replicas.get(0), "Lost", "lost", "").code()).isZero();
        replicas.get(0).close();
        Broker forced = group.start(2, "minInSyncReplicas", "1");
        await().until(() -> elect(2, true).code() == 0);
        group.sendUntilStored(forced, "new");
        Path export = group.blockExport(2);
        Broker interrupted = group.start(1, "minInSyncReplicas", "1");
        await().untilAsserted(() -> assertThat(group.problem(interrupted)).contains("not connected to the master"));
        interrupted.close();
        Files.delete(export);

        Broker former = group.start(1, "minInSyncReplicas", "1");
        group.awaitCaughtUp(forced, former);

        assertThat(group.rig.ask(former, BrokerRig.pull("Lost", 0, 0)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void replicaThatRestartsDuringItsFirstCopyGetsNoDeletedMessages() throws Exception {
        Broker master = replicas(1, "minInSyncReplicas", "1").get(0);
        for (int i = 0; i < 5; i++) {
            group.sendUntilStored(master, "x".repeat(300_000));
        }
        assertThat(group.rig.ask(master, new DeleteTopicInBroker("T")).code()).isZero();
        group.interruptFirstCopy(1, 2, () -> group.start(2, "minInSyncReplicas", "1"));

        Broker slave = group.start(2, "minInSyncReplicas", "1");
        group.awaitCaughtUp(master, slave);

        assertThat(group.rig.ask(slave, new GetMaxOffset("T", 0, true)).ext().get("offset"))
                .isEqualTo("0");
    }

    @Test
    void replicaWithoutItsControllerKeysDoesNotStartBesideTheMaster() throws Exception {
        List<Broker> replicas = replicas(2);
        group.sendUntilStored(replicas.get(0), "before");
        replicas.get(1).close();

        assertThatThrownBy(() -> group.start(2, "enableControllerMode", "false"))
                .hasMessageContaining("set enableControllerMode=true");

        Broker slave = group.start(2);
        group.awaitSlaves(replicas.get(0), 1);
        await().untilAsserted(() -> assertThat(group.problem(slave)).isEmpty());
    }

    @Test
    void messagesOfAFixedMasterSurviveItsReturnToTheController() throws Exception {
        List<Broker> replicas = replicas(3);
        group.sendUntilStored(replicas.get(0), "before");
        replicas.get(2).close();
        group.sendUntilStored(replicas.get(0), "elected");
        String[] alone = {"enableControllerMode", "false", "namesrvAddr", ""};
        try (Broker fixed = group.start(3, alone)) {
            group.sendUntilStored(fixed, "alone");
        }

        try (Broker returned = group.start(3)) {
            await().untilAsserted(
                            () -> assertThat(group.problem(returned)).asString().contains("no epoch in common"));
        }

        assertThat(group.bodies(group.start(3, alone))).containsExactly("before", "alone");
    }

    @Test
    void storeOfASingleBrokerBecomesAGroup() throws Exception {
        Broker single = group.start(1, "enableControllerMode", "false");
        group.send(single, "old");
        single.close();

        List<Broker> replicas = replicas(2);

        group.elect(2, false);
        group.sendUntilStored(replicas.get(1), "new");
        assertThat(group.bodies(replicas.get(1))).containsExactly("old", "new");
    }
}
