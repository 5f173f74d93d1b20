package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.message.Records;
import io.pharos.suite.internal.Tags;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics that keep a group's unread messages, through the requests of running brokers. */
@Tag(Tags.INTEGRATION)
class KeepUntilConsumedTest {
    private static final String GROUP = LifetimeRig.GROUP;
    private static final String GROUPS = "keep.groups=" + GROUP;
    private static final String MAX_AGE = "keep.max.age=10d";
    private static final String ALL_DAY =
            IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";"));
    private static final String[] SHORT_RETENTION = {
        "fileReservedTime",
        "1",
        "deleteWhen",
        ALL_DAY,
        "cleanFileForciblyEnable",
        "false",
        "flushConsumerOffsetInterval",
        "100"
    };

    @TempDir
    Path directory;

    private LifetimeRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    private void start(String... attributes) throws Exception {
        rig = new LifetimeRig(new GroupRig(directory, false));
        rig.broker = rig.group.start(0, SHORT_RETENTION);
        rig.group(GROUP, Map.of());
        rig.topic(attributes);
    }

    private long min(String topic) throws Exception {
        return GetMinOffset.Answer.from(rig.ok(new GetMinOffset(topic, 0)).ext())
                .offset();
    }

    /** Ends in the next segment. */
    private void fillSegment() throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThat(rig.group
                            .rig
                            .send(rig.broker, "Logs", "x".repeat(600_000), "")
                            .code())
                    .isZero();
        }
    }

    /** Returns once the retention of topics has checked all of them at a time. */
    private void awaitCheck(Duration ahead) throws Exception {
        for (int round = 0; round < 2; round++) {
            String probe = "Probe" + ahead.toHours() + "-" + round;
            rig.after(ahead.minusHours(2));
            rig.trySend(probe, "old");
            rig.after(ahead);
            rig.ok(BatchTopicsTest.topic(probe, "reserve.time=1"));
            await().until(() -> min(probe) == 1);
        }
    }

    private List<StorageStatus.Hold> holds() throws Exception {
        return StorageStatus.decode(rig.ok(new GetStorageStatus(null, 0)).body())
                .holds();
    }

    private List<GetLosses.Backlog> atRisk() throws Exception {
        return GetLosses.Answer.decode(rig.ok(new GetLosses()).body()).backlogs();
    }

    @Test
    void anUnreadMessageKeepsTheLaterLogThroughARestartUntilItIsConsumed() throws Exception {
        start(GROUPS, MAX_AGE);
        fillSegment();
        rig.send("unread");
        fillSegment();
        fillSegment();
        rig.broker.close();
        rig.after(Duration.ofDays(5));
        rig.broker = rig.group.start(0, SHORT_RETENTION);

        await().until(() -> min("Logs") > 0);
        awaitCheck(Duration.ofDays(5));
        assertThat(rig.pull("T")).containsExactly("unread");
        assertThat(holds()).singleElement().satisfies(hold -> {
            assertThat(hold.group()).isEqualTo(GROUP);
            assertThat(hold.messages()).isEqualTo(1);
            assertThat(hold.logBytes()).isGreaterThan(2_400_000);
        });
        assertThat(GroupRig.page(rig.broker, "/metrics"))
                .containsPattern("pharos_hold_log_bytes.*consumer_group=\"consumers\".*topic=\"T\"} [1-9]");

        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 1));
        await().until(() -> min("T") == 1);
        assertThat(holds()).isEmpty();
    }

    /** Apache RocketMQ's clients ask for the end by default. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewGroupStartsAtTheMessagesThatWereKeptForIt(boolean pops) throws Exception {
        start();
        rig.send("expired");
        rig.topic("reserve.time=1");
        awaitCheck(Duration.ofHours(5));
        await().until(() -> min("T") == 1);
        rig.topic(GROUPS, MAX_AGE);
        rig.send("kept");
        rig.after(Duration.ofDays(1));

        if (pops) {
            Command popped = rig.ok(new PopMessage(GROUP, "T", 0, 32, 60_000, 0, 0, false, null, null, false, null));
            assertThat(LifetimeRig.bodies(Records.of(popped.body()))).containsExactly("kept");
        } else {
            Command start = rig.ok(new QueryConsumerOffset(GROUP, "T", 0, null));
            assertThat(QueryConsumerOffset.Answer.from(start.ext()).offset()).isEqualTo(1);
        }
    }

    @Test
    void theSlowestGroupHoldsUntilItIsDeleted() throws Exception {
        start("reserve.time=1", GROUPS + ";audit", MAX_AGE);
        assertThat(holds())
                .singleElement()
                .matches(hold -> hold.groupMissing() && hold.group().equals("audit"));
        rig.group("audit", Map.of());
        for (String body : List.of("a", "b", "c")) {
            rig.send(body);
        }
        rig.ok(new UpdateConsumerOffset("audit", "T", 0, 1));
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 2));

        awaitCheck(Duration.ofDays(3));
        assertThat(rig.stored("T")).containsExactly("b", "c");

        rig.ok(new DeleteGroup("audit", true));
        awaitCheck(Duration.ofDays(4));
        assertThat(rig.stored("T")).containsExactly("c");
    }

    @Test
    void theMaximumAgeEndsAHoldAfterAWarning() throws Exception {
        start("reserve.time=1", GROUPS, MAX_AGE);
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 0));
        rig.send("old");
        rig.after(Duration.ofDays(5));
        rig.send("young");

        awaitCheck(Duration.ofDays(8));
        assertThat(atRisk()).isEmpty();
        awaitCheck(Duration.ofHours(230));
        assertThat(atRisk()).singleElement().matches(backlog -> backlog.retentionHours() == 240);
        assertThat(rig.stored("T")).containsExactly("old", "young");

        awaitCheck(Duration.ofDays(11));
        assertThat(rig.stored("T")).containsExactly("young");
    }

    @Test
    void aMaximumAgeBelowTheRetentionShortensNothing() throws Exception {
        start("reserve.time=100", GROUPS, "keep.max.age=1h");
        rig.send("kept");

        awaitCheck(Duration.ofHours(50));

        assertThat(rig.stored("T")).containsExactly("kept");
    }

    @Test
    void aRetryIsKeptToo() throws Exception {
        start(GROUPS, MAX_AGE);
        rig.send("failed");
        long failed = rig.records(GROUP, "T").get(0).physicalOffset();
        fillSegment();
        rig.ok(new SendBack(failed, GROUP, 1, null, null, false, 16));
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 1));
        await().until(() -> rig.stored("%RETRY%" + GROUP).size() == 1);
        fillSegment();
        fillSegment();

        rig.after(Duration.ofDays(5));

        await().until(() -> min("T") == 1);
        awaitCheck(Duration.ofDays(5));
        assertThat(rig.pull("%RETRY%" + GROUP)).containsExactly("failed");
        assertThat(holds()).map(StorageStatus.Hold::topic).containsExactly("%RETRY%" + GROUP);
    }

    @Test
    void aSlaveKeepsWhatItsMasterKeeps() throws Exception {
        rig = new LifetimeRig(new GroupRig(directory, true));
        Broker first = rig.group.start(1, SHORT_RETENTION);
        rig.group.awaitId(first, 1);
        Broker second = rig.group.start(2, SHORT_RETENTION);
        rig.group.awaitSlaves(first, 1);
        rig.broker = first;
        rig.group.sendUntilStored(first, "consumed");
        rig.group(GROUP, Map.of());
        rig.topic(GROUPS, MAX_AGE);
        rig.group.commit(first, GROUP, rig.stored("T").size());
        fillSegment();
        rig.send("unread");
        fillSegment();
        fillSegment();

        rig.after(Duration.ofDays(5));
        rig.broker = second;
        await().until(() -> min("T") > 0);
        rig.group.elect(2, false);
        rig.group.awaitServing(second);
        awaitCheck(Duration.ofDays(5));

        assertThat(rig.pull("T")).containsExactly("unread");
    }

    @Test
    void tieredStorageKeepsAHeldMessageAndFreesTheDisk() throws Exception {
        TierRig tier = new TierRig(directory, false);
        rig = new LifetimeRig(tier.group);
        rig.broker = tier.start(0, "fileReservedTime", "1");
        rig.group(GROUP, Map.of());
        rig.topic(GROUPS, MAX_AGE);
        rig.send("consumed");
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 1));
        tier.evict(rig.broker);
        rig.send("unread");
        tier.evict(rig.broker);

        rig.after(Duration.ofDays(5));

        await().until(() -> min("T") == 1);
        awaitCheck(Duration.ofDays(5));
        assertThat(rig.pull("T")).containsExactly("unread");
        await().untilAsserted(() -> assertThat(holds()).singleElement().matches(hold -> hold.logBytes() == 0));
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 2));
        await().until(() -> min("T") == 2);
    }

    @Test
    void aHoldThatCannotWorkIsRefused() throws Exception {
        start();
        Map<List<String>, String> causes = Map.of(
                List.of(GROUPS), "needs both",
                List.of(MAX_AGE), "needs both",
                List.of(GROUPS, "keep.max.age=forever"), "whole hours or days",
                List.of(GROUPS, "keep.max.age=3651d"), "whole hours or days",
                List.of("keep.groups=a b", MAX_AGE), "consumer groups",
                List.of("keep.groups=a;", MAX_AGE), "consumer groups",
                List.of("keep.groups=TOOLS_CONSUMER", MAX_AGE), "consumer groups",
                List.of(GROUPS, MAX_AGE, "message.type=LITE"), "lite topics");
        for (Map.Entry<List<String>, String> refused : causes.entrySet()) {
            assertThat(rig.ask(BatchTopicsTest.topic("New", refused.getKey().toArray(String[]::new)))
                            .remark())
                    .contains(refused.getValue());
        }
        assertThat(rig.ask(BatchTopicsTest.topic("%DLQ%g", GROUPS, MAX_AGE)).remark())
                .contains("has no keep.groups");
        assertThat(rig.ask(BrokerRig.pull("New", 0, 0)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }
}
