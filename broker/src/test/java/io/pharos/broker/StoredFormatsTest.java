package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the directories that release e28083e left: a controller and two replicas, stopped or killed. Never regenerate
 * them; add new archives for new formats.
 *
 * <p>Replica 1 was the master for a first round of changes, and was then restarted, so its snapshots hold that round.
 * Replica 2 was the master for a second round. Each round N has a topic JobsN, a group workersN, a committed, a rolled
 * back and an open transaction, a pending and a recalled timer of 3 hours, a delay of 2 hours, and four messages for pop:
 * acknowledged, leased for an hour, leased for a day, and undelivered.
 */
class StoredFormatsTest {
    private static final String[] SETTINGS = {"maxHashSlotNum", "100", "maxIndexNum", "400"};
    private static final List<String> ROUNDS = List.of("1", "2");

    private GroupRig group;
    private Broker master;

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void replicatedGroupResumesWithAllItsState(String ending, @TempDir Path directory) throws Exception {
        unzip("/formats/e28083e-" + ending + ".zip", directory);
        Duration toWritten = Duration.ofMillis(Long.parseLong(Files.readString(directory.resolve("written-millis")))
                - Clock.system().wallMillis());
        try (GroupRig started = new GroupRig(directory, true)) {
            group = started;
            group.nameServer()
                    .restart(
                            "dataDir=" + directory.resolve("nameserver"),
                            "controllerDLegerSelfId=n0",
                            "controllerDLegerPeers=n0-" + group.controller());
            group.setClockAhead(toWritten.plusSeconds(1));
            // In this order, an empty controller would give each replica the other's id.
            Broker second = group.start(2, SETTINGS);
            Broker first = group.start(1, SETTINGS);
            await().until(() -> isMaster(first) || isMaster(second));
            master = isMaster(first) ? first : second;
            group.awaitSlaves(master, 1);

            assertThat(group.info(first)).containsEntry("pharosReplicaId", "1");
            assertThat(group.info(second)).containsEntry("pharosReplicaId", "2");
            assertThat(Long.parseLong(group.info(master).get("pharosMasterEpoch")))
                    .isGreaterThanOrEqualTo(2);
            for (Broker replica : List.of(first, second)) {
                checkStoredState(replica);
            }
            checkTransactions();
            checkPops(0, "fresh");

            group.setClockAhead(toWritten.plusHours(4));
            checkPops(1, "leased");
            await().untilAsserted(() -> {
                assertThat(group.bodies(master)).hasSize(10).endsWith("open1", "open2", "timer1", "timer2");
                assertThat(BrokerRig.bodies(group.rig.ask(master, BrokerRig.pull("Delayed", 0, 0))))
                        .containsExactly("level1", "level2");
            });
        }
    }

    /** A single broker at feature level 2 has discarded two transactions, and one of them was then rolled back. */
    @Test
    void storeOfLevel2KeepsItsLevelAndItsDiscardedTransactions(@TempDir Path directory) throws Exception {
        unzip("/formats/level2-stopped.zip", directory);
        try (DeferredRig rig = new DeferredRig(directory, SETTINGS)) {
            assertThat(rig.stat("pharosGroupFeatureLevel")).isEqualTo(2);
            assertThat(rig.ask(lateCommit("dropped", 0, 539)).code()).isNotZero();
            assertThat(rig.ask(lateCommit("late", 1, 826)).code()).isZero();
            assertThat(rig.bodies(DeferredRig.TOPIC)).containsExactly("first", "late");
        }
    }

    /** The snapshot has the timers a, b and c of an hour. The log after it replaces a, and cancels b. */
    @Test
    void timersKeepTheirNames(@TempDir Path directory) throws Exception {
        unzip("/formats/timer-names-killed.zip", directory);
        Duration toWritten = Duration.ofMillis(Long.parseLong(Files.readString(directory.resolve("written-millis")))
                - Clock.system().wallMillis());
        try (GroupRig started = new GroupRig(directory, false)) {
            started.setClockAhead(toWritten.plusSeconds(1));
            Broker broker = started.start(0, SETTINGS);

            assertThat(started.info(broker)).containsEntry("timerCongestNum", "2");
            assertThat(CancelTimer.Answer.from(started.rig
                                    .ask(broker, new CancelTimer("T", "c"))
                                    .ext())
                            .cancelled())
                    .isTrue();
            started.setClockAhead(toWritten.plusHours(2));
            await().untilAsserted(() -> assertThat(started.bodies(broker)).containsExactly("a2"));
        }
    }

    /** A single broker has stored one message by its unique key and one by an idempotency key, in a window of 24 hours. */
    @Test
    void deduplicationIndexKeepsItsIds(@TempDir Path directory) throws Exception {
        unzip("/formats/dedup-stopped.zip", directory);
        Path table = directory.resolve("broker0/dedup/00000000000000000000");
        byte[] written = Files.readAllBytes(table);
        try (GroupRig started = new GroupRig(directory, false)) {
            started.setClockAhead(
                    Duration.ofMillis(Long.parseLong(Files.readString(directory.resolve("written-millis")))
                            - Clock.system().wallMillis()));
            Broker broker = started.start(0, SETTINGS);

            assertThat(started.rig.send(broker, "T", "unique", "UNIQ_KEY\1a\2").code())
                    .isZero();
            assertThat(started.rig
                            .send(broker, "T", "again", "IDEMPOTENCY_KEY\1b\2")
                            .code())
                    .isZero();

            assertThat(started.bodies(broker)).containsExactly("unique", "keyed");
            assertThat(table).as("not rebuilt").hasBinaryContent(written);
        }
    }

    /**
     * A single broker has the lite topics a, b and c. Its client has acknowledged a0, and holds b0 for an hour. The snapshot
     * ends there. In the log after it, the client has acknowledged a1, suspended a2, and subscribed to c.
     */
    @Test
    void liteTopicsKeepTheirMessagesCursorsLeasesAndSubscriptions(@TempDir Path directory) throws Exception {
        unzip("/formats/lite-killed.zip", directory);
        Duration toWritten = Duration.ofMillis(Long.parseLong(Files.readString(directory.resolve("written-millis")))
                - Clock.system().wallMillis());
        try (GroupRig started = new GroupRig(directory, false)) {
            started.setClockAhead(toWritten.plusSeconds(1));
            Broker broker = started.start(0, SETTINGS);
            LiteRig lite = new LiteRig(started.rig);

            assertThat(lite.consume(broker)).containsExactlyInAnyOrder("a2", "c0");
            started.setClockAhead(toWritten.plusHours(2));
            await().untilAsserted(() -> assertThat(lite.consume(broker)).containsExactly("b0!", "b1"));
        }
    }

    private static EndTransaction lateCommit(String id, long queueOffset, long physicalOffset) {
        return new EndTransaction(
                DeferredRig.TOPIC, DeferredRig.GROUP, queueOffset, physicalOffset, SysFlag.COMMIT, false, id);
    }

    private boolean isMaster(Broker broker) throws Exception {
        return "master".equals(group.info(broker).get("pharosRole"));
    }

    private void checkStoredState(Broker replica) {
        await().untilAsserted(() -> {
            assertThat(group.bodies(replica))
                    .containsExactly("first", "plain1", "committed1", "second", "plain2", "committed2");
            assertThat(group.info(replica))
                    .containsEntry("timerCongestNum", "2")
                    .containsEntry("pharosOpenTransactions", "2");
            for (String round : ROUNDS) {
                assertThat(group.offset(replica, "workers" + round)).isEqualTo(2);
                assertThat(UTF_8.decode(ok(replica, new GetTopicConfig("Jobs" + round, null))
                                        .body())
                                .toString())
                        .contains("\"writeQueueNums\":3");
                assertThat(GroupConfig.decode(ok(replica, new GetGroupConfig("workers" + round))
                                        .body())
                                .retryMaxTimes())
                        .isEqualTo(7);
            }
            assertThat(GetAllRequestModes.decodeTable(
                            ok(replica, new GetAllRequestModes()).body()))
                    .containsExactlyInAnyOrder(
                            new SetRequestMode("Jobs1", "workers1", true, 2),
                            new SetRequestMode("Jobs2", "workers2", true, 2));
        });
    }

    private void checkTransactions() throws Exception {
        assertThat(ListTransactions.decodePage(
                        ok(master, new ListTransactions("T", "producers", 0)).body()))
                .extracting(ListTransactions.Transaction::id)
                .containsExactly("open1", "open2");
        for (String round : ROUNDS) {
            ok(master, new ResolveTransaction("open" + round, true));
        }
    }

    private void checkPops(int retries, String body) throws Exception {
        long twoDays = Duration.ofDays(2).toMillis();
        for (String round : ROUNDS) {
            PopMessage pop = new PopMessage(
                    "workers" + round, "Jobs" + round, -1, 32, twoDays, 30_000, 0, true, null, null, false, null);
            assertThat(Records.of(ok(master, pop).body()))
                    .extracting(MessagingFixture::body, MessageRecord::reconsumeTimes)
                    .containsExactly(tuple(body, retries));
        }
    }

    private Command ok(Broker broker, Request request) throws Exception {
        Command response = group.rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    static void unzip(String resource, Path directory) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(StoredFormatsTest.class.getResourceAsStream(resource)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
