package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Sender.Sent;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batch topics in a group whose master and slave are of different kinds. */
@Tag(Tags.INTEGRATION)
class BatchReplicationTest {
    private static final Lab LAB = new Lab(BatchReplicationTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final MqAdmin ADMIN = MqAdmin.shared();
    private static final Receiver RECEIVER = LAB.receiver(Release.V5_5_0, SERVER.address());
    private static final Sender SENDER = LAB.sender(Release.V5_5_0, SERVER.address(), "writers");

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void pharosSlaveServesTheBatchesOfAnApacheMaster() {
        BrokerSpec group = group("theirs");
        Broker master = LAB.broker(group).awaitRegistered(SERVER);
        for (String readers : List.of("Before", "During")) {
            ADMIN.mustSucceed(SERVER.address(), "updateSubGroup", "-b", master.address(), "-g", readers);
        }
        BatchSends before = new BatchSends(ADMIN, SERVER, master, "Before", 2);
        send(before, master);
        Broker slave = LAB.broker(slave(group, Broker.Kind.PHAROS));
        awaitEqualLogs(master, slave);

        BatchSends during = new BatchSends(ADMIN, SERVER, master, "During", 2);
        send(during, master);
        send(before, master);
        awaitEqualLogs(master, slave);
        awaitInTable(slave, "topics", "During");
        awaitInTable(slave, "subscriptionGroup", "During");
        master.child().kill();

        assertServes("Before", before.sent());
        assertServes("During", during.sent());
        slave.close();
    }

    /**
     * Apache RocketMQ takes a queue's type from its topic table, which it first polls after a minute. The slave
     * therefore starts with a copy of the master's tables. The next test reaches the same state in every run.
     */
    @Test
    @Tag(Tags.SOAK)
    void apacheSlaveThatKnowsTheTopicServesTheBatchesOfAPharosMaster(@TempDir Path store) throws IOException {
        BrokerSpec group = group("ours");
        Broker master = LAB.broker(group.as(Broker.Kind.PHAROS)).awaitRegistered(SERVER);
        ADMIN.mustSucceed(SERVER.address(), "updateSubGroup", "-b", master.address(), "-g", "Known");
        BatchSends sends = new BatchSends(ADMIN, SERVER, master, "Known", 2);
        send(sends, master);
        copyTables(master, store, "Known");

        try (Broker slave = LAB.broker(slave(group, Broker.Kind.STOCK)
                .with("storePathRootDir", store.toString())
                .with("storePathCommitLog", store.resolve("commitlog").toString()))) {
            slave.awaitRegistered(SERVER);
            send(sends, master);
            awaitEqualLogs(master, slave);
            master.child().kill();

            assertServes("Known", sends.sent());
            assertThat(store.resolve("batchconsumequeue/Known")).isDirectory();
        }
    }

    /** Follows the row "The queue type of topic" of docs/operations/troubleshooting.md. */
    @Test
    void apacheSlaveThatLearnsTheTopicTooLateRebuildsItsQueues(@TempDir Path store) throws IOException {
        BrokerSpec group = group("late");
        Broker master = LAB.broker(group.as(Broker.Kind.PHAROS)).awaitRegistered(SERVER);
        ADMIN.mustSucceed(SERVER.address(), "updateSubGroup", "-b", master.address(), "-g", "Late");
        BatchSends sends = new BatchSends(ADMIN, SERVER, master, "Late", 2);
        send(sends, master);
        try (Broker slave = LAB.broker(slave(group, Broker.Kind.STOCK)
                .with("storePathRootDir", store.toString())
                .with("storePathCommitLog", store.resolve("commitlog").toString()))) {
            awaitEqualLogs(master, slave);
            slave.awaiting("an ordinary queue").until(() -> Files.isDirectory(store.resolve("consumequeue/Late")));
            slave.child().terminate();
            copyTables(master, store, "Late");
            master.child().kill();
            slave.restart();
            await().atMost(Duration.ofMinutes(2)).until(() -> !slave.child().isAlive());
            assertThat(slave.child().logged("The queue type of topic")).isPositive();

            Files.move(store.resolve("consumequeue"), store.resolve("removed"));
            slave.restart();
            slave.awaiting("a route").until(() -> SERVER.route("Late").body().contains(slave.address()));

            assertServes("Late", sends.sent());
        }
    }

    private static void copyTables(Broker master, Path store, String entry) throws IOException {
        Path config = Files.createDirectories(store.resolve("config"));
        for (String name : List.of("topics", "subscriptionGroup")) {
            awaitInTable(master, name, entry);
            Files.copy(table(master, name), config.resolve(name + ".json"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static BrokerSpec group(String name) {
        return BrokerSpec.master(name, SERVER.address())
                .with("timerWheelEnable", "false")
                .with("slaveReadEnable", "true");
    }

    private static BrokerSpec slave(BrokerSpec group, Broker.Kind kind) {
        return group.as(kind).slave(1).with("brokerRole", "SLAVE").with("brokerId", "1");
    }

    /** Single messages come first, because Apache RocketMQ does not mark them as records of a batch topic. */
    private static void send(BatchSends sends, Broker master) {
        sends.apacheSingles(SENDER, 4);
        sends.apacheBatches(SENDER, 40);
        sends.packed(master, 50);
    }

    private static Path table(Broker broker, String name) {
        return broker.child().directory().resolve("store/config/" + name + ".json");
    }

    private static void awaitInTable(Broker broker, String table, String name) {
        broker.awaiting(name).until(() -> Files.readString(table(broker, table)).contains(name));
    }

    private static void awaitEqualLogs(Broker master, Broker slave) {
        slave.awaiting("equal logs").until(() -> logEnd(slave).equals(logEnd(master)));
    }

    private static String logEnd(Broker broker) {
        String status = ADMIN.run(SERVER.address(), "brokerStatus", "-b", broker.address())
                .out();
        return Pattern.compile("commitLogMaxOffset\\s*: (\\d+)")
                .matcher(status)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static void assertServes(String topic, List<Sent> sent) {
        RECEIVER.start(topic, "concurrently", topic, topic);
        List<Consumed> consumed = Checks.settledAfter(RECEIVER, topic, topic, sent.size());
        assertThat(Checks.bodies(consumed)).containsExactlyInAnyOrderElementsOf(Checks.numbers(0, sent.size()));
        Checks.assertFromWhereItWasStored(consumed, sent);
        RECEIVER.stop(topic);
    }
}
