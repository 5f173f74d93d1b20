package io.pharos.interop.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Workload;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestWatcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one broker group under load from Apache RocketMQ to Pharos and back. Each test continues the one before. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class MigrationCases {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationCases.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MIGRATE = "pharos migrate broker-a --yes";
    private static final String ABORT = "pharos migrate broker-a --abort --yes";
    private static final int QUEUES = 4;

    private final Broker.Kind kind;
    private final NameServer.Kind names;
    private final Release clients;
    private MigratingGroup group;
    private Broker pharos;
    private Workload workload;
    private Sender sender;
    private DeferredClient deferred;

    private boolean failed;

    @RegisterExtension
    final TestWatcher failures = new TestWatcher() {
        @Override
        public void testFailed(ExtensionContext context, Throwable cause) {
            failed = true;
        }
    };

    MigrationCases(Broker.Kind kind, NameServer.Kind names, Release clients) {
        this.kind = kind;
        this.names = names;
        this.clients = clients;
    }

    @BeforeAll
    void startTheMaster() {
        group = new MigratingGroup(getClass(), names, kind, "brokerRole", "SYNC_MASTER");
        group.awaitApacheStatistics();
        BrokerClient apache = group.at(group.apache);
        for (String topic : List.of("orders", "numbers", "deferred", "jobs")) {
            Fixtures.createTopic(apache, topic, QUEUES);
        }
        for (String consumers : List.of("retrying", "slow", "offline", "poppers")) {
            apache.putGroup(GroupConfig.of(consumers));
            IntStream.range(0, QUEUES).forEach(queue -> apache.commit(consumers, "orders", queue, 0));
        }
        await().until(() -> group.nameServer.route("deferred").body().contains(MigratingGroup.NAME));
    }

    @BeforeEach
    void requireTheEarlierSteps() {
        assumeFalse(failed, "an earlier step failed");
    }

    @AfterAll
    void stop() {
        group.close();
    }

    @Test
    @Order(1)
    void badInputIsRefusedWithTheRemedyAndChangesNothing() throws IOException {
        Map<String, String> before = group.at(group.apache).config().values();

        assertThat(group.run("pharos migrate broker-b --yes").failed()).contains("did you mean 'broker-a'?");
        assertThat(group.run(MIGRATE + " --force").failed())
                .contains("nothing was changed", "has no Pharos slave", "brokerRole=SLAVE");
        pharos = group.startPharosSlave();
        assertThatThrownBy(() -> group.at(pharos).call(new TakeOverGroup(true)))
                .hasMessageContaining("its master is still in service");
        assertThat(group.run(ABORT).succeeded()).contains("No migration of broker-a has begun");

        assertThat(group.at(group.apache).config().values()).isEqualTo(before);
        assertThat(group.stage(pharos)).isEqualTo(Stage.READY);
    }

    @Test
    @Order(2)
    void abortResumesTheMasterAfterTheCommandWasKilled() throws IOException {
        workload = group.lab.workload(clients, group.nameServer.address(), "orders", 1_000);
        sender = group.lab.sender(clients, group.nameServer.address(), "numbers");
        sender.stream("numbers", 40, 2, 0);
        awaitSends();

        ChildJvm command = group.start(MIGRATE);
        await().atMost(TIMEOUT).until(() -> group.fence().isSet());
        command.kill();
        assertThatThrownBy(() -> Fixtures.send(group.at(group.apache), "deferred", "refused", Map.of()))
                .hasMessageContaining("broker unable to service");

        assertThat(group.run("pharos doctor").output()).contains("a migration is unfinished");
        assertThat(group.run(ABORT).succeeded()).contains("Apache RocketMQ serves broker-a again.");
        assertThat(group.at(group.apache).permission()).isEqualTo(6);
        assertThat(group.master()).isEqualTo(group.apache.address());
        awaitSends();
    }

    @Test
    @Order(3)
    void switchUnderLoadKeepsMessagesAndOffsets() throws IOException {
        BrokerClient apache = group.at(group.apache);
        apache.commit("offline", "orders", 1, 17);
        deleteTopics(apache);
        // Release 4.9 keeps the offset of a deleted topic, and redirects a pull from there to the queue's end.
        long ofRefilled = Math.min(1, apache.offsets().get("offline", "refilled", 0));
        popOnce(group.apache, "on Apache RocketMQ");
        deferred = group.lab.deferredClient(clients, group.nameServer.address(), "transactions");
        deferred.order("half", "deferred", "open", "UNKNOW", "COMMIT_MESSAGE");
        deferred.order("half", "deferred", "rolled-back", "ROLLBACK_MESSAGE", "ROLLBACK_MESSAGE");
        boolean hasTimers = kind == Broker.Kind.STOCK;
        IntStream.range(0, hasTimers ? 30 : 0)
                .forEach(i -> Fixtures.send(apache, "deferred", "timer-" + i, Map.of("TIMER_DELAY_SEC", "" + (i + 1))));

        List<String> guide = MigrationGuide.commands("Copy through a slave");
        assertThat(guide).hasSize(2);
        assertThat(group.run(guide.get(0)).succeeded())
                .contains("broker-a is ready to migrate", "one copy until you add a slave");
        assertThat(group.run(guide.get(1)).succeeded())
                .contains("Pharos at " + pharos.address() + " is the master of broker-a.")
                .contains("Stop the Apache RocketMQ broker at " + group.apache.address());

        assertThat(group.master()).isEqualTo(pharos.address());
        assertThat(group.at(pharos).config().values())
                .containsEntry("brokerRole", "SYNC_MASTER")
                .containsEntry("brokerId", "0");
        assertThat(group.at(pharos).offsets().get("offline", "orders", 1)).isEqualTo(17);
        Fixtures.createTopic(group.at(pharos), "reused", QUEUES);
        assertThat(stored(pharos, "reused")).isEmpty();
        assertThat(stored(pharos, "recreated")).isEmpty();
        assertThat(stored(pharos, "refilled").values()).containsExactly("new");
        assertThat(group.at(pharos).offsets().get("offline", "refilled", 0))
                .as("the offset in a recreated topic")
                .isEqualTo(ofRefilled);
        assertOldMasterServesNobody();
        awaitSends();
        workload.halt();
        sender.halt();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(workload.counts()).matches(it -> it.missing() == 0, "none missing"));
        LOG.info(
                "migrated kind=[{}] counts=[{}] numbers=[{}]",
                kind,
                workload.counts(),
                acknowledged().size());
        assertThat(workload.counts().early()).isZero();
        assertEachSendIsAtItsOffset(pharos);
        List<String> expected = IntStream.range(-1, hasTimers ? 30 : 0)
                .mapToObj(i -> i < 0 ? "open" : "timer-" + i)
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(stored(pharos, "deferred").values()).containsExactlyInAnyOrderElementsOf(expected));
    }

    /** Deletes three topics with messages. Two are created again, and one of those, in which a group had an offset, gets a new message. */
    private void deleteTopics(BrokerClient apache) {
        for (String topic : List.of("reused", "recreated", "refilled")) {
            Fixtures.createTopic(apache, topic, QUEUES);
            IntStream.range(0, 3).forEach(i -> Fixtures.send(apache, topic, "old" + i, Map.of("WAIT", "false")));
            await().until(() -> stored(group.apache, topic).size() == 3);
            if (topic.equals("refilled")) {
                apache.commit("offline", topic, 0, 3);
                await().atMost(TIMEOUT).until(() -> group.at(pharos).offsets().get("offline", topic, 0) == 3);
            }
            apache.call(new DeleteTopicInBroker(topic));
        }
        Fixtures.createTopic(apache, "recreated", QUEUES);
        Fixtures.createTopic(apache, "refilled", QUEUES);
        Fixtures.send(apache, "refilled", "new", Map.of("WAIT", "false"));
    }

    @Test
    @Order(4)
    void repeatChangesNothingAndAbortIsRefused() throws IOException {
        assertThat(group.run(MIGRATE).succeeded()).contains("is the master of broker-a already.");
        assertThat(group.run(ABORT + " --force").failed()).contains("cannot be aborted");

        assertThat(group.fence().isRetired()).isTrue();
        assertThat(group.master()).isEqualTo(pharos.address());
    }

    @Test
    @Order(5)
    void newRoleSurvivesAKillWithTheUnchangedFile() throws IOException {
        assertThat(pharos.child().directory().resolve("broker.conf")).content().contains("brokerRole=SLAVE");

        pharos.child().kill();
        pharos.restart();

        pharos.awaiting("the master")
                .until(() ->
                        group.stage(pharos) == Stage.MASTER && pharos.address().equals(group.master()));
        assertThat(group.at(pharos).offsets().get("offline", "orders", 1)).isEqualTo(17);
        int before = acknowledged().size();
        sender.stream("numbers", 100, 2, 1_000_000);
        await().atMost(TIMEOUT).until(() -> acknowledged().size() > before + 50);
        sender.halt();
        assertEachSendIsAtItsOffset(pharos);
    }

    @Test
    @Order(6)
    void wayBackKeepsWhatPharosHasStored() throws Exception {
        popOnce(pharos, "on Pharos");
        Fixtures.send(group.at(pharos), "reused", "deleted on Pharos", Map.of());
        group.at(pharos).call(new DeleteTopicInBroker("reused"));
        Fixtures.createTopic(group.at(pharos), "reused", QUEUES);
        Map<String, Object> before = view(pharos);
        group.apache.child().terminate();
        pharos.child().terminate();
        assertThat(pharos.child().exitCode()).isIn(0, 143);
        Path store = group.apache.child().directory().resolve("store");
        Files.move(store, store.resolveSibling("old-store"));
        String source = pharos.child().directory().resolve("store").toString();
        assertThat(new ProcessBuilder("cp", "-a", source, store.toString())
                        .start()
                        .waitFor())
                .isZero();
        group.apache.restart();
        group.apache.awaiting("the master").until(() -> group.apache.address().equals(group.master()));
        group.awaitApacheStatistics();
        assertOldMasterServesNobody();

        assertThat(group.run(ABORT).failed()).contains("may have taken over", "--force");
        group.run(MigrationGuide.commands("Go back").get(5)).succeeded();

        assertThat(group.at(group.apache).offsets().get("offline", "orders", 1)).isEqualTo(17);
        assertEachSendIsAtItsOffset(group.apache);
        awaitTimers(group.apache);
        assertThat(view(group.apache)).isEqualTo(before);
        long end = group.at(group.apache).ranges("numbers", 1).get(0).max();
        // The master has no slave to wait for.
        Fixtures.send(group.at(group.apache), "numbers", "back", Map.of("WAIT", "false"));
        await().untilAsserted(() -> assertThat(stored(group.apache, "numbers")).containsEntry("0@" + end, "back"));
    }

    @Test
    @Order(7)
    void oldDirectoryIsRefusedAndAnEmptyOneMigratesAgain() throws IOException {
        pharos.restart();
        await().atMost(TIMEOUT).until(() -> !pharos.child().isAlive());
        assertThat(pharos.child().directory().resolve("errors.log")).content().contains("serves the group now");
        assertThat(group.master()).isEqualTo(group.apache.address());

        BrokerClient apache = group.at(group.apache);
        popOnce(group.apache, "on Apache RocketMQ again");
        apache.commit("offline", "orders", 1, 5);
        apache.call(new DeleteTopicInBroker("refilled"));
        Fixtures.createTopic(apache, "refilled", QUEUES);
        Fixtures.send(apache, "reused", "second owner", Map.of("WAIT", "false"));
        pharos = group.startPharosSlave();
        Map<String, Object> before = view(group.apache);

        group.run(MIGRATE).succeeded();

        awaitTimers(pharos);
        assertThat(view(pharos)).isEqualTo(before);
        popOnce(pharos, "on Pharos again");
    }

    /** What clients can read of the topics that no load writes to. */
    private Map<String, Object> view(Broker broker) {
        Map<String, Object> view = new TreeMap<>();
        for (String topic : List.of("deferred", "jobs", "reused", "recreated", "refilled")) {
            view.put(topic, stored(broker, topic));
        }
        view.put("offset", group.at(broker).offsets().get("offline", "orders", 1));
        return view;
    }

    /** Timers are delivered in the order of their times, so any that a broker repeats arrives before a new one. */
    private void awaitTimers(Broker broker) {
        if (kind == Broker.Kind.STOCK) {
            String body = "timer on " + broker.address();
            Fixtures.send(group.at(broker), "numbers", body, Map.of("TIMER_DELAY_SEC", "1", "WAIT", "false"));
            await().atMost(TIMEOUT).until(() -> stored(broker, "numbers").containsValue(body));
        }
    }

    /** Sends a job, which must be the only one that the pop consumer gets, and acknowledges it. */
    private void popOnce(Broker broker, String body) {
        if (kind != Broker.Kind.STOCK) {
            return;
        }
        BrokerClient master = group.at(broker);
        long offset =
                Fixtures.send(master, "jobs", body, Map.of("WAIT", "false")).queueOffset();
        await().until(() -> stored(broker, "jobs").containsValue(body));
        Command popped = master.call(new PopMessage(
                "poppers", "jobs", 0, 32, 3_600_000, 0, System.currentTimeMillis(), true, null, null, false, null));
        MessageRecord first = requireNonNull(
                MessageRecord.at(popped.body().slice(), 0, popped.body().remaining()));
        assertThat(first.queueOffset()).as("first popped message").isEqualTo(offset);
        PopMessage.Answer pop = PopMessage.Answer.from(popped.ext());
        master.call(AckMessage.of(
                "poppers",
                "jobs",
                new PopReceipt(
                        offset,
                        pop.popTime(),
                        pop.invisibleMillis(),
                        pop.reviveQueueId(),
                        0,
                        MigratingGroup.NAME,
                        0,
                        offset)));
    }

    private void assertOldMasterServesNobody() {
        BrokerClient apache = group.at(group.apache);
        assertThatThrownBy(() -> Fixtures.send(apache, "deferred", "refused", Map.of()))
                .hasMessageContaining("broker unable to service");
        assertThatThrownBy(() -> new QueueCursor(apache, "orders", 0, 0, 1).next())
                .hasMessageContaining("pulling message is forbidden");
    }

    private void awaitSends() {
        int orders = workload.counts().acknowledged();
        int numbers = acknowledged().size();
        await().atMost(TIMEOUT)
                .until(() -> workload.counts().acknowledged() > orders + 300
                        && acknowledged().size() > numbers + 100);
    }

    private List<Sender.Sent> acknowledged() {
        return sender.sent().stream().filter(Sender.Sent::ok).toList();
    }

    private void assertEachSendIsAtItsOffset(Broker broker) {
        List<Sender.Sent> sent = acknowledged();
        await().untilAsserted(() -> {
            Map<String, String> stored = stored(broker, "numbers");
            assertThat(sent)
                    .isNotEmpty()
                    .filteredOn(it -> !it.body().equals(stored.get(it.queueId() + "@" + it.offset())))
                    .isEmpty();
        });
    }

    /** The bodies by {@code queue@offset}. */
    private Map<String, String> stored(Broker broker, String topic) {
        Map<String, String> bodies = new HashMap<>();
        List<QueueRange> ranges = group.at(broker).ranges(topic, QUEUES);
        for (int queue = 0; queue < QUEUES; queue++) {
            QueueCursor cursor = new QueueCursor(
                    group.at(broker), topic, queue, 0, ranges.get(queue).max());
            while (cursor.hasNext()) {
                for (MessageRecord record : cursor.next()) {
                    bodies.put(
                            queue + "@" + record.queueOffset(),
                            StandardCharsets.UTF_8.decode(record.body()).toString());
                }
            }
        }
        return bodies;
    }
}
