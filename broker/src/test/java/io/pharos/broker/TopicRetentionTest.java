package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retention per topic, through the requests of running brokers. */
@Tag(Tags.INTEGRATION)
class TopicRetentionTest {
    private static final String[] SMALL_INDEX = {"maxHashSlotNum", "100", "maxIndexNum", "400"};
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    @TempDir
    Path directory;

    private GroupRig group;

    @AfterEach
    void stop() {
        group.close();
    }

    private Broker single(String... settings) throws Exception {
        group = new GroupRig(directory, false);
        return group.start(0, settings);
    }

    private Command set(Broker broker, String topic, String attribute, String value) throws Exception {
        TopicConfig config = new TopicConfig(topic, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of(attribute, value));
        return group.rig.ask(broker, new CreateTopic(config, "TBW102", null));
    }

    private void retain(Broker broker, String topic, long hours) throws Exception {
        Command response = set(broker, topic, "+reserve.time", Long.toString(hours));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private long min(Broker broker, String topic) throws Exception {
        return GetMinOffset.Answer.from(
                        group.rig.ask(broker, new GetMinOffset(topic, 0)).ext())
                .offset();
    }

    /** Returns once the master has checked all topics at the present time. */
    private void awaitCheck(Broker master, Duration ahead) throws Exception {
        for (int round = 0; round < 2; round++) {
            String probe = "Probe" + ahead.toMinutes() + "-" + round;
            group.setClockAhead(ahead.minusHours(2));
            group.rig.send(master, probe, "old", "");
            group.setClockAhead(ahead);
            retain(master, probe, 1);
            await().until(() -> min(master, probe) == 1);
        }
    }

    private List<String> pop(Broker broker, long invisibleMillis, int max) throws Exception {
        PopMessage pop = new PopMessage("workers", "T", 0, max, invisibleMillis, 0, 0, true, null, null, false, null);
        Command response = group.rig.ask(broker, pop);
        return response.code() == 0 ? BrokerRig.bodies(response) : List.of();
    }

    @Test
    void aShortRetentionHidesOldMessagesForGood() throws Exception {
        Broker broker = single();
        retain(broker, "T", 1);
        group.rig.send(broker, "T", "old", "KEYS\1key\2");
        group.rig.send(broker, "Other", "kept", "");
        group.setClockAhead(Duration.ofMinutes(45));
        group.rig.send(broker, "T", "new", "KEYS\1key\2");

        group.setClockAhead(Duration.ofMinutes(70));

        await().untilAsserted(() -> assertThat(group.bodies(broker)).containsExactly("new"));
        Command moved = group.rig.ask(broker, BrokerRig.pull("T", 0, 0));
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(moved.ext()).minOffset()).isEqualTo(1);
        assertThat(pop(broker, DAY_MILLIS, 32)).containsExactly("new");
        assertThat(min(broker, "Other")).isZero();
        await().untilAsserted(() -> assertThat(GroupRig.page(broker, "/metrics"))
                .containsPattern("pharos_topic_stored_bytes.*tier=\"local\",topic=\"Other\"} [1-9]"));
        QueryMessage byKey = new QueryMessage("T", "key", 32, 0, Long.MAX_VALUE, null, null, false);
        assertThat(BrokerRig.bodies(group.rig.ask(broker, byKey))).containsExactly("new");

        assertThat(set(broker, "T", "-reserve.time", "").code()).isZero();
        broker.close();
        assertThat(group.bodies(group.start(0))).containsExactly("new");
    }

    @Test
    void aGroupStartsAnAddedQueueAtItsMinimum() throws Exception {
        Broker broker = single();
        retain(broker, "T", 1);
        group.send(broker, "expired");
        group.setClockAhead(Duration.ofHours(2));
        await().until(() -> min(broker, "T") == 1);
        group.send(broker, "unexpired");
        TopicConfig wider = new TopicConfig("T", 2, 2, 6, 0, false, "SINGLE_TAG", Map.of());
        assertThat(group.rig.ask(broker, new CreateTopic(wider, "TBW102", null)).code())
                .isZero();
        for (String name : List.of("old", "new")) {
            assertThat(group.rig
                            .ask(broker, new CreateGroup(GroupConfig.of(name)))
                            .code())
                    .isZero();
        }
        QueryConsumerOffset ofNew = new QueryConsumerOffset("new", "T", 0, null);
        assertThat(group.rig.ask(broker, ofNew).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        for (String name : List.of("old", "new")) {
            assertThat(group.rig
                            .ask(broker, new UpdateConsumerOffset(name, "T", 1, 0))
                            .code())
                    .isZero();
        }

        Command ofOld = group.rig.ask(broker, new QueryConsumerOffset("old", "T", 0, null));
        assertThat(QueryConsumerOffset.Answer.from(ofOld.ext()).offset()).isEqualTo(1);
        assertThat(group.rig.ask(broker, ofNew).code())
                .as("a group that has just begun chooses its own start")
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void queueBeyondAGapExpiresAfterItsTopicHasShrunk() throws Exception {
        Broker broker = single();
        TopicConfig wide = new TopicConfig("T", 4, 4, 6, 0, false, "SINGLE_TAG", Map.of());
        group.rig.ask(broker, new CreateTopic(wide, "TBW102", null));
        group.rig.send(broker, "T", "urgent", Priorities.PROPERTY + "\0013\2");
        retain(broker, "T", 1);

        group.setClockAhead(Duration.ofHours(2));

        await().until(() -> GetMinOffset.Answer.from(
                                group.rig.ask(broker, new GetMinOffset("T", 3)).ext())
                        .offset()
                == 1);
    }

    @Test
    void aClockJumpExpiresNothing() throws Exception {
        Broker broker = single("clockJumpHoldSeconds", "86400");
        group.send(broker, "kept");
        group.setClockAhead(Duration.ofDays(730));
        retain(broker, "T", 8_760);
        await().during(Duration.ofMillis(1_200)).until(() -> min(broker, "T") == 0);
    }

    @Test
    void aRecreatedTopicStartsWithoutExpiredOffsets() throws Exception {
        Broker broker = single();
        retain(broker, "T", 1);
        group.send(broker, "old");
        group.setClockAhead(Duration.ofHours(2));
        await().until(() -> min(broker, "T") == 1);

        assertThat(group.rig.ask(broker, new DeleteTopicInBroker("T")).code()).isZero();
        group.send(broker, "first");

        assertThat(group.bodies(broker)).containsExactly("first");
    }

    @Test
    void aLeaseKeepsItsMessageForTheRetentionAfterItEnds() throws Exception {
        Broker broker = single();
        retain(broker, "T", 1);
        group.send(broker, "leased");
        assertThat(pop(broker, Duration.ofHours(2).toMillis(), 1)).containsExactly("leased");

        awaitCheck(broker, Duration.ofMinutes(150));
        await().untilAsserted(() -> assertThat(pop(broker, 60_000, 1)).containsExactly("leased"));

        group.setClockAhead(Duration.ofHours(4));
        await().until(() -> min(broker, "T") == 1);
        group.send(broker, "next");
        await().untilAsserted(() -> assertThat(pop(broker, DAY_MILLIS, 32)).containsExactly("next"));
        await().until(() -> group.offset(broker, "workers") == 1);
    }

    @Test
    void timersAndDeadLettersCountFromTheirOwnArrival() throws Exception {
        Broker broker = single();
        retain(broker, "T", 1);
        group.send(broker, "failed");
        long failed = Records.of(
                        group.rig.ask(broker, BrokerRig.pull("T", 0, 0)).body())
                .get(0)
                .physicalOffset();
        assertThat(group.rig
                        .send(broker, "T", "timer", "TIMER_DELAY_SEC\1" + 3 * 3_600 + "\2")
                        .code())
                .isZero();

        group.setClockAhead(Duration.ofHours(4));

        await().untilAsserted(() -> assertThat(group.bodies(broker)).containsExactly("timer"));
        assertThat(group.rig
                        .ask(broker, new SendBack(failed, "consumers", -1, null, null, false, 16))
                        .code())
                .isZero();
        assertThat(BrokerRig.bodies(group.rig.ask(broker, BrokerRig.pull("%DLQ%consumers", 0, 0))))
                .containsExactly("failed");
    }

    @Test
    void aLongRetentionKeepsTheLogBeyondTheBrokers() throws Exception {
        String allDay = IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";"));
        Broker broker = single(
                "fileReservedTime",
                "1",
                "deleteWhen",
                allDay,
                "cleanFileForciblyEnable",
                "false",
                "flushConsumerOffsetInterval",
                "100");
        retain(broker, "T", 48);
        for (Duration ahead : List.of(Duration.ZERO, Duration.ofHours(24))) {
            group.setClockAhead(ahead);
            group.send(broker, "day " + ahead.toDays());
            group.rig.send(broker, "Logs", "x".repeat(600_000), "");
            group.rig.send(broker, "Logs", "x".repeat(600_000), "");
        }
        broker.close();

        group.setClockAhead(Duration.ofHours(50));
        Broker restarted =
                group.start(0, "fileReservedTime", "1", "deleteWhen", allDay, "cleanFileForciblyEnable", "false");

        await().until(() -> min(restarted, "Logs") > 0);
        awaitCheck(restarted, Duration.ofHours(50));
        assertThat(group.bodies(restarted)).containsExactly("day 1");
        assertThat(min(restarted, "Logs")).isEqualTo(1);
    }

    @Test
    void aLostQueueWithoutMessagesContinuesAfterItsExpiredOffsets() throws Exception {
        String allDay = IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";"));
        Broker broker = single("fileReservedTime", "1", "deleteWhen", allDay, "flushConsumerOffsetInterval", "100");
        retain(broker, "T", 1);
        group.send(broker, "expired");
        group.setClockAhead(Duration.ofHours(2));
        await().until(() -> min(broker, "T") == 1);
        group.rig.send(broker, "Logs", "x".repeat(600_000), "");
        group.rig.send(broker, "Logs", "x".repeat(600_000), "");
        group.setClockAhead(Duration.ofHours(4));
        await().until(() -> min(broker, "Logs") > 0);
        broker.close();
        for (Path file : FileOps.system().list(group.directory(0))) {
            if (file.getFileName().toString().matches("consumequeue|queues\\.gen-.*")) {
                Files.move(file, directory.resolve(file.getFileName()));
            }
        }

        Broker restarted = group.start(0);
        group.send(restarted, "new");
        assertThat(group.bodies(restarted)).containsExactly("new");
    }

    @Test
    void replicasAgreeThroughACopyAndAFailover() throws Exception {
        group = new GroupRig(directory, true);
        Broker first = group.start(1, "minInSyncReplicas", "1");
        group.sendUntilStored(first, "oldest");
        retain(first, "T", 1);
        group.setClockAhead(Duration.ofHours(2));
        await().until(() -> min(first, "T") == 1);
        group.send(first, "old");

        Broker second = group.start(2, "minInSyncReplicas", "1");
        group.awaitSlaves(first, 1);
        await().untilAsserted(() -> assertThat(group.bodies(second)).containsExactly("old"));
        await().until(() -> group.rig
                        .asking(group.controller(), new ElectMaster("b", 2, false))
                        .get()
                        .code()
                == 0);
        await().until(() -> "master".equals(group.info(second).get("pharosRole")));
        group.setClockAhead(Duration.ofHours(4));

        await().until(() -> min(second, "T") == 2 && min(first, "T") == 2);
    }

    @Test
    void anInheritedValueExpiresNothingUntilItIsSet() throws Exception {
        Path config = Files.createDirectories(directory.resolve("broker0/config"));
        Files.writeString(config.resolve("topics.json"), """
                {"dataVersion":{"counter":1,"timestamp":1},"topicConfigTable":{"T":{"topicName":"T","perm":6,
                "readQueueNums":1,"writeQueueNums":1,"attributes":{"reserve.time":"1"}}}}""");
        Broker broker = single();
        group.send(broker, "old");
        assertThat(group.info(broker)).containsEntry("pharosGroupFeatureLevel", "1");

        retain(broker, "T", 1);
        assertThat(set(broker, "T", "+message.type", "NORMAL").code()).isZero();
        awaitCheck(broker, Duration.ofHours(5));
        assertThat(group.bodies(broker)).containsExactly("old");

        retain(broker, "T", 2);
        await().until(() -> min(broker, "T") == 1);
        assertThat(group.info(broker)).containsEntry("pharosGroupFeatureLevel", "2");
    }

    /** Never regenerate the archive. Its topic has a retention of one hour, an expired and an unexpired message. */
    @Test
    void aStoredRetentionKeepsItsOffsetsAndGoesOn() throws Exception {
        StoredFormatsTest.unzip("/formats/retention-stopped.zip", directory);
        Duration toWritten = Duration.ofMillis(Long.parseLong(Files.readString(directory.resolve("written-millis")))
                - Clock.system().wallMillis());
        group = new GroupRig(directory, false);
        group.setClockAhead(toWritten.minusHours(3));
        Broker broker = group.start(0, SMALL_INDEX);

        assertThat(group.bodies(broker)).containsExactly("new");
        group.setClockAhead(toWritten.plusHours(2));
        await().until(() -> min(broker, "T") == 2);
    }

    @Test
    void onlyWholeHoursAreAccepted() throws Exception {
        Broker broker = single();

        for (String value : List.of("30d", "1.5", "-2", "99999999999999999999")) {
            assertThat(set(broker, "T", "+reserve.time", value).remark()).contains("a whole number of hours");
        }
        for (long hours : List.of(-1L, 0L, Long.MAX_VALUE)) {
            retain(broker, "T", hours);
        }
    }
}
