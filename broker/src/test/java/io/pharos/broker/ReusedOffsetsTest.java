package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running consumer has read messages that the group's log has lost, and new messages have their offsets. */
@Tag(Tags.INTEGRATION)
class ReusedOffsetsTest {
    @TempDir
    Path folder;

    private GroupRig group;

    @AfterEach
    void stop() {
        group.close();
    }

    private void send(Broker broker, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            group.sendUntilStored(broker, prefix + i);
        }
    }

    private Command pull(Broker broker, long offset) throws Exception {
        return group.rig.ask(broker, AccessRig.pull("g", "T", offset, 0));
    }

    private void commit(Broker broker, long offset) {
        group.commit(broker, "g", offset);
    }

    private void join(Broker broker) throws Exception {
        assertThat(group.rig.ask(broker, AccessRig.consumer("g", "T")).code()).isZero();
    }

    private void assertMovedBack(Broker broker, boolean commitsFirst) throws Exception {
        send(broker, "new", 8);
        join(broker);
        if (commitsFirst) {
            commit(broker, 7);
        }
        Command moved = pull(broker, 7);
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(moved.ext()).nextOffset()).isEqualTo(2);
        assertThat(BrokerRig.bodies(pull(broker, 2))).hasSize(8).startsWith("new0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumerIsMovedBackAfterARestore(boolean controlled) throws Exception {
        try (TierRig lost = new TierRig(folder, false)) {
            Broker broker = lost.start(0, "tieredBackup", "true");
            group = lost.group;
            send(broker, "old", 2);
            join(broker);
            commit(broker, 2);
            long end = lost.fillSegment(broker);
            await().until(() -> lost.hasBackupAfter(end));
        }
        TierRig rig = new TierRig(folder, controlled);
        group = rig.group;
        rig.restore(1, true);

        assertMovedBack(rig.start(1, "tieredBackup", "true"), !controlled);
    }

    /** After an ordinary restart, the same pull is a seek. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyConsumerIsMovedBackAfterAStartFromCopiedFiles(boolean isCopied) throws Exception {
        group = new GroupRig(folder, false);
        try (Broker stopped = group.start(0)) {
            send(stopped, "old", 2);
            assertThat(pull(stopped, 0).code()).isZero();
            assertThat(group.rig
                            .ask(stopped, new UpdateConsumerOffset("g", "T", 0, 2))
                            .code())
                    .isZero();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(path -> isCopied && path.endsWith("consumerOffset.json"))
                    .toList()) {
                Path copy = Files.copy(file, folder.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
                Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        group.start(0).close();
        Broker broker = group.start(0);
        send(broker, "new", 8);

        Command response = pull(broker, 7);

        assertThat(response.code()).isEqualTo(isCopied ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.SUCCESS);
        assertThat(PullMessage.Answer.from(response.ext()).nextOffset()).isEqualTo(isCopied ? 2 : 10);
    }

    /** A power failure can lose a queue's last messages, and keep the records of their acknowledgements. */
    @Test
    void popReceivesTheMessagesThatReplaceLostOnes() throws Exception {
        group = new GroupRig(folder, false);
        try (Broker stopped = group.start(0)) {
            send(stopped, "old", 2);
            Command popped = pop(stopped);
            for (MessageRecord record : Records.of(popped.body())) {
                AckMessage ack = AckMessage.of(
                        "g", "T", PopMessage.Answer.from(popped.ext()).receipt(record, "b"));
                assertThat(group.rig.ask(stopped, ack).code()).isZero();
            }
        }
        group.deleteQueuesLikeApache(0, "T");
        Files.createFile(group.directory(0).resolve("abort"));
        Broker broker = group.start(0);

        send(broker, "new", 3);

        assertThat(BrokerRig.bodies(pop(broker))).containsExactly("new0", "new1", "new2");
    }

    @Test
    void liteConsumerReceivesTheMessageThatReplacesALostOne() throws Exception {
        group = new GroupRig(folder, false);
        LiteRig lite = new LiteRig(group.rig);
        try (Broker stopped = group.start(0)) {
            lite.ok(stopped, LiteRig.parent(Map.of()));
            lite.ok(stopped, LiteRig.group());
            lite.ok(stopped, LiteRig.subscribe("a"));
        }
        group.copy(0, 1);
        try (Broker stopped = group.start(0)) {
            lite.send(stopped, "a-kept");
            assertThat(lite.consume(stopped)).containsExactly("a-kept");
            lite.send(stopped, "a-lost");
            assertThat(lite.consume(stopped)).containsExactly("a-lost");
        }
        failPower("a-lost");
        Broker broker = group.start(0);

        lite.send(broker, "a-new");

        assertThat(lite.consume(broker)).containsExactly("a-new");
    }

    /** Broker 0 goes back to the files of its copy, but keeps its log, in which one message is torn. */
    private void failPower(String tornBody) throws IOException {
        Path segment = group.directory(0).resolve("commitlog").resolve("0".repeat(20));
        String log = Files.readString(segment, StandardCharsets.ISO_8859_1);
        group.wipe(0);
        group.copy(1, 0);
        Files.writeString(segment, log.replace(tornBody, "\0".repeat(tornBody.length())), StandardCharsets.ISO_8859_1);
        Files.createFile(group.directory(0).resolve("abort"));
    }

    private Command pop(Broker broker) throws Exception {
        return group.rig.ask(broker, new PopMessage("g", "T", 0, 32, 600_000, 0, 0, true, null, null, false, null));
    }

    /** The broker cannot tell the snapshot of a volume from the original. */
    @Test
    void litePullConsumerIsMovedBackAfterAStartFromTheCopyOfAStoppedBroker() throws Exception {
        group = new GroupRig(folder, false);
        try (Broker copy = group.start(0)) {
            send(copy, "old", 2);
        }
        Broker broker = group.start(0);
        send(broker, "new", 8);

        Command moved = group.rig.ask(
                broker,
                new PullMessage(false, "g", "T", 0, 7, 32, PullMessage.SUBSCRIPTION | 0x10, 0, 0, "*", 1, "TAG", null));

        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(moved.ext()).nextOffset()).isEqualTo(2);
    }

    @Test
    void consumerThatIsSentToASlaveAfterABreakCommitsWhatItReadsThere() throws Exception {
        group = new GroupRig(folder, false);
        String[] settings = {"slaveReadEnable", "true", "accessMessageInMemoryMaxRatio", "0"};
        try (Broker stopped = group.start(0, settings)) {
            send(stopped, "old", 1);
        }
        Broker master = group.start(0, settings);
        Broker slave = group.slave(1);
        send(master, "new", 39);
        group.awaitSlaves(master, 1);
        group.awaitCaughtUp(master, slave);
        join(master);

        await().until(() -> "1".equals(pull(master, 0).ext().get("suggestWhichBrokerId")));
        commit(master, 40);

        assertThat(group.offset(master, "g")).isEqualTo(40);
    }

    @Test
    void consumerIsMovedBackOnlyByAnElectionThatLosesItsMessages() throws Exception {
        group = new GroupRig(folder, true);
        Broker first = group.start(1, "minInSyncReplicas", "1");
        send(first, "old", 1);
        Broker second = group.start(2, "minInSyncReplicas", "1");
        group.awaitSlaves(first, 1);
        group.awaitCaughtUp(first, second);
        join(first);
        commit(first, 0);

        group.elect(2, false);
        group.awaitServing(second);
        join(second);
        // The consumer has read this one from the old master, which is a slave now.
        group.sendUntilStored(second, "between");
        assertThat(pull(second, 2).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        commit(second, 2);
        group.awaitCaughtUp(second, first);

        first.close();
        send(second, "lost", 5);
        second.close();
        Broker survivor = group.start(1, "minInSyncReplicas", "1");
        group.elect(1, true);
        group.awaitServing(survivor);
        assertMovedBack(survivor, true);
    }

    @Test
    void slaveMovesItsConsumersToTheStartOfARecreatedTopic() throws Exception {
        group = new GroupRig(folder, false);
        Broker master = group.start(0);
        Broker slave = group.slave(1);
        send(master, "old", 1);
        String generation = group.rig.ask(master, bulkPull(0)).ext().get(ContinuedPull.LOG_ID);
        group.awaitCaughtUp(master, slave);
        await().until(() -> pull(slave, 0).code() == ResponseCode.SUCCESS);
        CompletableFuture<Command> waiting = group.rig.asking(slave, AccessRig.pull("g", "T", 1, 50_000));
        await().until(() -> GroupRig.page(slave, "/metrics").contains("pharos_held_pulls 1"));

        assertThat(group.rig.ask(master, new DeleteTopicInBroker("T")).code()).isZero();
        send(master, "new", 2);
        await().until(() -> group.bodies(slave).contains("new1"));

        assertThat(waiting.get().code()).isIn(ResponseCode.PULL_OFFSET_MOVED, ResponseCode.PULL_RETRY_IMMEDIATELY);
        for (long offset : List.of(1L, 5L)) {
            Command moved = group.rig.ask(slave, new ContinuedPull(bulkPull(offset), generation));
            assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
            assertThat(PullMessage.Answer.from(moved.ext()).nextOffset()).isZero();
        }
    }

    private static PullMessage bulkPull(long offset) {
        return new PullMessage(
                false,
                "own",
                "T",
                0,
                offset,
                32,
                PullMessage.SUBSCRIPTION | PullMessage.BULK,
                0,
                0,
                "*",
                0,
                "TAG",
                null);
    }
}
