package io.pharos.interop.broker;

import static io.pharos.interop.broker.Checks.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Masters and slaves of different kinds, and the migration from Apache RocketMQ through a Pharos slave. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class MixedReplicationTest {
    private static final int COUNT = 600;
    private static final Lab LAB = new Lab(MixedReplicationTest.class);
    private static final NameServer NAME_SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final String ADDRESS = NAME_SERVER.address();
    private static final MqAdmin ADMIN = MqAdmin.shared();

    @AfterAll
    static void close() {
        LAB.close();
    }

    /** Segments are small, so that the log has several before the slave starts. */
    private static BrokerSpec group(String name) {
        return BrokerSpec.master(name, ADDRESS)
                .with("mappedFileSizeCommitLog", "65536")
                .with("maxMessageSize", "16384")
                .with("timerWheelEnable", "false")
                .with("slaveReadEnable", "true");
    }

    private static BrokerSpec slave(BrokerSpec group, Broker.Kind kind) {
        return group.as(kind).slave(1).with("brokerRole", "SLAVE").with("brokerId", "1");
    }

    private static String topic(Broker master) {
        String topic = "T-" + master.name();
        ADMIN.mustSucceed(ADDRESS, "updateTopic", "-b", master.address(), "-t", topic, "-r", "4", "-w", "4");
        return topic;
    }

    private static String logEnd(Broker broker) {
        Matcher end = Pattern.compile("commitLogMaxOffset\\s*: (\\d+)")
                .matcher(ADMIN.run(ADDRESS, "brokerStatus", "-b", broker.address())
                        .out());
        assertThat(end.find()).isTrue();
        return end.group(1);
    }

    private static void awaitEqualLogs(Broker master, Broker slave) {
        slave.awaiting("equal logs")
                .untilAsserted(() -> assertThat(logEnd(slave)).isEqualTo(logEnd(master)));
    }

    private static String haStatus(Broker broker) {
        return ADMIN.run(ADDRESS, "haStatus", "-b", broker.address()).out();
    }

    private static List<String> bodies(Receiver receiver, String consumer, String topic) {
        return Checks.bodies(Checks.of(topic, receiver.consumed(consumer)));
    }

    /** Release 5.5.0 polls the master's tables for the first time after a minute. */
    static List<Broker.Kind> slaves() {
        return List.of(Soak.isRunning() ? Broker.Kind.STOCK : Broker.Kind.OLD_STOCK);
    }

    @ParameterizedTest
    @MethodSource("slaves")
    void apacheSlaveCopiesAPharosMasterAndServesConsumersWithoutIt(Broker.Kind kind) {
        BrokerSpec group = group("ours-" + kind);
        Broker master = LAB.broker(group.as(Broker.Kind.PHAROS).with("brokerRole", "SYNC_MASTER"))
                .awaitRegistered(NAME_SERVER);
        String topic = topic(master);
        ADMIN.mustSucceed(ADDRESS, "updateSubGroup", "-b", master.address(), "-g", "readers-" + kind);
        Sender sender = LAB.sender(Release.V5_5_0, ADDRESS, "writers");
        sender.send("sync", topic, 0, COUNT);

        Broker slave = LAB.broker(slave(group, kind));
        awaitEqualLogs(master, slave);
        slave.awaiting("a slave in sync")
                .untilAsserted(() -> assertThat(haStatus(master)).contains("#SlaveNum\t1", "#InSyncSlaveNum\t1"));
        sender.send("sync", topic, COUNT, COUNT);
        assertThat(sender.sent()).hasSize(2 * COUNT).allMatch(Sender.Sent::ok);

        // The slave requests each table separately, and goes on to the next one after a timeout.
        Path tables = slave.child().directory().resolve("store/config");
        slave.awaiting("the master's tables")
                .until(() -> Files.readString(tables.resolve("topics.json")).contains(topic)
                        && Files.readString(tables.resolve("subscriptionGroup.json"))
                                .contains("readers-" + kind));
        master.child().kill();

        Receiver receiver = LAB.receiver(Release.V5_5_0, ADDRESS);
        receiver.start("reader", "concurrently", "readers-" + kind, topic);
        Checks.awaitConsumed(receiver, "reader", topic, 2 * COUNT);
        assertThat(bodies(receiver, "reader", topic)).containsExactlyInAnyOrderElementsOf(numbers(0, 2 * COUNT));
        receiver.close();
        sender.close();
        slave.close();
    }

    /** {@code Apache550MigrationTest} migrates through a slave in every run. */
    @Tag(Tags.SOAK)
    @ParameterizedTest
    @EnumSource(names = {"STOCK", "OLD_STOCK"})
    void migrationThroughAPharosSlaveLosesNothing(Broker.Kind kind) throws IOException {
        BrokerSpec group = group("theirs-" + kind);
        Broker master = LAB.broker(group.as(kind)).awaitRegistered(NAME_SERVER);
        String topic = topic(master);
        String readers = "movers-" + kind;
        Sender sender = LAB.sender(Release.V5_5_0, ADDRESS, "writers");
        sender.send("sync", topic, 0, COUNT);
        Receiver receiver = LAB.receiver(Release.V5_5_0, ADDRESS);
        receiver.start("before", "concurrently", readers, topic);
        Checks.awaitConsumed(receiver, "before", topic, COUNT);
        master.awaiting("committed offsets").until(() -> committed(master, topic, readers) == COUNT);
        receiver.stop("before");

        sender.stream(topic, 200, 2, COUNT);
        Broker slave = LAB.broker(slave(group, Broker.Kind.PHAROS));
        slave.awaiting("replication")
                .until(() -> haStatus(slave).contains("#MasterAddr\t" + master.address())
                        && slave.child().logged("following an Apache") > 0);
        // A restart compares the end of its log with the master's.
        slave.child().terminate();
        slave.restart();
        slave.awaitRegistered(NAME_SERVER);
        int next = sender.halt();
        awaitEqualLogs(master, slave);
        slave.awaiting("the master's offsets").until(() -> committed(slave, topic, readers) == COUNT);
        master.child().kill();
        slave.child().terminate();
        Files.writeString(
                slave.child().directory().resolve("broker.conf"),
                "brokerRole=ASYNC_MASTER\nbrokerId=0\n",
                StandardOpenOption.APPEND);
        slave.restart();
        slave.awaitRegistered(NAME_SERVER);
        Sender later = LAB.sender(Release.V5_5_0, ADDRESS, "writers");
        later.send("sync", topic, next, 20);
        assertThat(later.sent()).hasSize(20).allMatch(Sender.Sent::ok);

        Set<String> expected = new HashSet<>(Checks.acknowledged(sender.sent(), topic));
        expected.addAll(numbers(next, 20));
        receiver.start("all", "concurrently", "all-" + kind, topic);
        receiver.start("after", "concurrently", readers, topic);
        slave.awaiting("every message")
                .until(() -> new HashSet<>(bodies(receiver, "all", topic)).containsAll(expected));
        numbers(0, COUNT).forEach(expected::remove);
        slave.awaiting("the rest").until(() -> new HashSet<>(bodies(receiver, "after", topic)).containsAll(expected));
        assertThat(bodies(receiver, "after", topic)).doesNotContainAnyElementsOf(numbers(0, COUNT));
        receiver.close();
        sender.close();
        later.close();
        slave.close();
    }

    /** The sum of a group's offsets in a broker's file. */
    private static long committed(Broker broker, String topic, String group) throws IOException {
        byte[] file = Files.readAllBytes(broker.child().directory().resolve("store/config/consumerOffset.json"));
        return ConsumerOffsets.decode(ByteBuffer.wrap(file)).offsets().get(topic + "@" + group).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
