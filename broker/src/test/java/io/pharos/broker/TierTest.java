package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.FileOps;
import io.pharos.broker.retention.tier.Restore;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients' requests for messages that only tiered storage has. */
@Tag(Tags.INTEGRATION)
class TierTest {
    @TempDir
    Path folder;

    private TierRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    private static PullMessage pull(long offset, String type, String expression) {
        return new PullMessage(
                false, "g", "T", 0, offset, 32, PullMessage.SUBSCRIPTION, 0, 0, expression, 1, type, null);
    }

    private static PopMessage pop() {
        return new PopMessage("poppers", "T", -1, 32, 3_600_000, 0, 0, true, null, null, false, null);
    }

    private static List<String> bodies(Command response) {
        return BrokerRig.bodies(response);
    }

    private long offsetAt(Broker broker, long millis) throws Exception {
        return SearchOffsetByTimestamp.Answer.from(
                        rig.ok(broker, new SearchOffsetByTimestamp("T", 0, millis, true, null))
                                .ext())
                .offset();
    }

    private long minOffset(Broker broker) throws Exception {
        return GetMinOffset.Answer.from(rig.ok(broker, new GetMinOffset("T", 0)).ext())
                .offset();
    }

    private void elect(int id, Broker broker) {
        await().until(() -> rig.group
                        .rig
                        .asking(rig.group.controller(), new ElectMaster("b", id, false))
                        .get()
                        .code()
                == 0);
        awaitMaster(broker);
    }

    private void awaitMaster(Broker broker) {
        await().until(() -> "master".equals(rig.group.info(broker).get("pharosRole")));
    }

    @Test
    void everyKindOfReadSpansBothTiers() throws Exception {
        rig = new TierRig(folder, false);
        Broker broker = rig.start(0, "enablePropertyFilter", "true");
        for (int i = 0; i < 4; i++) {
            rig.group.setClockAhead(Duration.ofMinutes(i));
            rig.send(broker, "m" + i, "TAGS=t" + i % 2, "KEYS=all", "n=" + i);
        }
        List<MessageRecord> original =
                Records.of(rig.ok(broker, pull(0, "TAG", "*")).body());
        rig.evict(broker);
        rig.send(broker, "local", "KEYS=all");

        assertThat(minOffset(broker)).isZero();
        assertThat(Records.of(rig.ok(broker, pull(0, "TAG", "*")).body()))
                .map(MessageRecord::bytes)
                .isEqualTo(original.stream().map(MessageRecord::bytes).toList());
        assertThat(rig.group.bodies(broker)).containsExactly("m0", "m1", "m2", "m3", "local");
        assertThat(bodies(rig.ask(broker, pull(0, "TAG", "t1")))).containsExactly("m1", "m3");
        assertThat(bodies(rig.ask(broker, pull(0, "SQL92", "n > 1")))).containsExactly("m2", "m3");
        assertThat(offsetAt(broker, 0)).isZero();
        assertThat(offsetAt(broker, original.get(2).storeMillis())).isEqualTo(2);
        assertThat(offsetAt(broker, original.get(3).storeMillis() + 1)).isEqualTo(4);
        assertThat(bodies(
                        rig.ask(broker, new ViewMessageById("T", original.get(1).physicalOffset()))))
                .containsExactly("m1");
        assertThat(rig.ask(broker, new ViewMessageById("T", original.get(1).physicalOffset() + 1))
                        .code())
                .isNotZero();
        assertThat(bodies(rig.ask(broker, new QueryMessage("T", "all", 32, 0, Long.MAX_VALUE, null, null, false))))
                .containsExactly("m0", "m1", "m2", "m3", "local");
        assertThat(StandardCharsets.UTF_8
                        .decode(rig.ok(broker, new TraceMessage("T", "m2", true))
                                .body())
                        .toString())
                .contains("m2");

        rig.ok(broker, new UpdateConsumerOffset("g", "T", 0, 5));
        rig.ask(
                broker,
                new InvokeBrokerToResetOffset("g", "T", 0, null, original.get(1).storeMillis(), true));
        assertThat(rig.group.offset(broker, "g")).isEqualTo(1);

        rig.ok(broker, new SendBack(original.get(2).physicalOffset(), "g", -1, null, null, false, 16));
        rig.ok(broker, new SendBack(original.get(3).physicalOffset(), "g", 18, null, null, false, 16));
        assertThat(bodies(rig.ask(broker, pop()))).startsWith("m0", "m1", "m2", "m3");
        // The retry waits in the delay topic, the dead letter in its own, and both leave the disk too.
        rig.evict(broker);
        rig.group.setClockAhead(Duration.ofHours(3));
        assertThat(bodies(rig.ask(broker, pop()))).contains("m0", "m1", "m2", "m3");
        assertThat(bodies(rig.ask(broker, BrokerRig.pull("%DLQ%g", 0, 0)))).containsExactly("m2");
        await().untilAsserted(() -> assertThat(bodies(rig.ask(broker, BrokerRig.pull("%RETRY%g", 0, 0))))
                .containsExactly("m3"));
    }

    @Test
    void delayedAndHalfMessagesOutlastTheBrokersRetention() throws Exception {
        rig = new TierRig(folder, false);
        Broker broker = rig.start(0, "fileReservedTime", "1");
        rig.ok(
                broker,
                new CreateTopic(
                        new TopicConfig("T", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("+reserve.time", "8760")),
                        "TBW102",
                        null));
        rig.send(broker, "delayed", "DELAY=18");
        rig.evict(broker);
        rig.send(broker, "late", "TRAN_MSG=true", "PGROUP=producers");
        rig.evict(broker);

        rig.group.setClockAhead(Duration.ofMinutes(90));
        await().until(() -> GetMinOffset.Answer.from(
                                rig.ok(broker, new GetMinOffset("Filler", 0)).ext())
                        .offset()
                >= 10);
        await().until(() -> rig.number(broker, "pharosOpenTransactions") == 0);
        rig.ok(broker, new ResolveTransaction("late", true));
        rig.group.setClockAhead(Duration.ofMinutes(121));
        await().untilAsserted(() -> assertThat(rig.group.bodies(broker)).containsExactly("late", "delayed"));
    }

    @Test
    void outageOrWrongBytesSkipNoMessageAndDeleteNoSegment() throws Exception {
        rig = new TierRig(folder, false);
        Broker first = rig.start(0);
        rig.send(first, "old");
        long logOffset =
                Records.of(rig.ok(first, pull(0, "TAG", "*")).body()).get(0).physicalOffset();
        rig.evict(first);
        first.close();
        // As a disk that is not mounted: the broker finds an empty directory.
        Path away = Files.move(rig.bucket, folder.resolve("away"));
        Broker broker = rig.start(0);
        long start = rig.number(broker, "commitLogMinOffset");

        rig.send(broker, "new");
        long next = rig.fillSegment(broker);
        assertThat(minOffset(broker)).isZero();
        assertThat(rig.ask(broker, pull(0, "TAG", "*")).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(rig.ask(broker, pop()).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(rig.ask(broker, new ViewMessageById("T", logOffset)).remark())
                .contains("cannot be read now");
        rig.ok(broker, new UpdateConsumerOffset("g", "T", 0, 0));
        rig.ok(broker, new GetConsumeStats("g", "T", null));
        assertThat(bodies(rig.ask(broker, pull(1, "TAG", "*")))).containsExactly("new");
        assertThat(rig.number(broker, "commitLogMinOffset")).isEqualTo(start);

        Path pack = FileOps.system().list(away.resolve("packs")).stream()
                .sorted()
                .findFirst()
                .orElseThrow();
        byte[] intact = Files.readAllBytes(pack);
        byte[] wrong = intact.clone();
        wrong[20] ^= 1;
        Files.write(pack, wrong);
        for (String name : List.of("packs", "owner")) {
            Files.move(away.resolve(name), rig.bucket.resolve(name));
        }
        assertThat(rig.ask(broker, pull(0, "TAG", "*")).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);

        Files.write(rig.bucket.resolve(away.relativize(pack)), intact);
        await().until(() -> rig.number(broker, "commitLogMinOffset") >= next);
        assertThat(rig.group.bodies(broker)).containsExactly("old", "new");
        assertThat(bodies(rig.ask(broker, pop()))).startsWith("old");
    }

    @Test
    void newReplicaCopiesOnlyTheLocalTailAndContinuesTheUploads() throws Exception {
        rig = new TierRig(folder, true);
        Broker first = rig.start(1);
        rig.group.sendUntilStored(first, "before");
        rig.evict(first);
        Broker second = rig.start(2);
        rig.group.awaitSlaves(first, 1);
        rig.group.awaitCaughtUp(first, second);
        assertThat(rig.number(second, "commitLogMinOffset")).isPositive();
        assertThat(rig.group.info(second)).containsEntry("pharosLogLacksUnexpired", "false");
        assertThat(rig.group.bodies(second)).containsExactly("before");

        rig.send(first, "between");
        elect(2, second);
        rig.group.sendUntilStored(second, "after");
        rig.evict(second, first);
        for (Broker replica : List.of(first, second)) {
            assertThat(rig.group.bodies(replica)).containsExactly("before", "between", "after");
        }
    }

    @Test
    void deletedTopicStaysDeletedAndBrokerWithoutTheUrlSkipsNothing() throws Exception {
        rig = new TierRig(folder, false);
        Broker first = rig.start(0);
        rig.send(first, "deleted", "KEYS=k");
        rig.send(first, "delayed", "DELAY=17");
        rig.evict(first);
        rig.ok(first, new DeleteTopicInBroker("T"));
        rig.send(first, "recreated", "KEYS=k");
        rig.evict(first);
        assertThat(rig.group.bodies(first)).containsExactly("recreated");
        assertThat(bodies(rig.ask(first, new QueryMessage("T", "k", 32, 0, Long.MAX_VALUE, null, null, false))))
                .containsExactly("recreated");
        first.close();

        Broker second = rig.start(0);
        rig.send(second, "delayed again", "DELAY=17");
        rig.group.setClockAhead(Duration.ofHours(2));
        await().untilAsserted(() -> assertThat(rig.group.bodies(second)).containsExactly("recreated", "delayed again"));
        second.close();

        Broker forgetful = rig.start(0, "tieredStoreUrl", "", "tieredLocalBytes", "0");
        assertThat(rig.ask(forgetful, pull(0, "TAG", "*")).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        forgetful.close();

        Broker detached = rig.start(0, "tieredStoreUrl", "off", "tieredLocalBytes", "0");
        await().until(() -> minOffset(detached) >= 1);
        assertThat(FileOps.system().list(rig.bucket.resolve("packs"))).isNotEmpty();
    }

    @Test
    void delayedMessageOfATopicThatWasDeletedBeforeTheTierStaysDeleted() throws Exception {
        rig = new TierRig(folder, false);
        Broker local = rig.start(0, "tieredStoreUrl", "", "tieredLocalBytes", "0");
        String delay = "DELAY\00117\002";
        rig.group.rig.send(local, "other", "before", delay);
        rig.send(local, "deleted", "DELAY=17");
        rig.group.rig.send(local, "other", "after", delay);
        rig.send(local, "also deleted", "DELAY=17");
        rig.ok(local, new DeleteTopicInBroker("T"));
        rig.send(local, "recreated");
        local.close();
        Broker uploading = rig.start(0);
        rig.evict(uploading);
        uploading.close();

        Broker broker = rig.start(0);
        rig.send(broker, "delayed again", "DELAY=17");
        rig.group.setClockAhead(Duration.ofHours(2));

        await().until(() -> rig.group.bodies(broker).contains("delayed again"));
        assertThat(rig.group.bodies(broker)).containsExactly("recreated", "delayed again");
        assertThat(bodies(rig.ask(broker, BrokerRig.pull("other", 0, 0)))).containsExactly("before", "after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreRebuildsMessagesOffsetsTimersAndTransactions(boolean controlled) throws Exception {
        rig = new TierRig(folder, false);
        Broker lost = rig.start(0, "tieredBackup", "true");
        rig.send(lost, "read");
        rig.send(lost, "unread");
        rig.send(lost, "timer", "TIMER_DELAY_SEC=7200");
        rig.send(lost, "delayed", "DELAY=17");
        rig.send(lost, "open", "TRAN_MSG=true", "PGROUP=producers");
        rig.ok(lost, new CreateGroup(GroupConfig.of("g")));
        rig.ok(lost, new UpdateConsumerOffset("g", "T", 0, 1));
        await().until(() -> rig.group.offset(lost, "g") == 1);
        // The offset reaches the log a moment after its commit, so the clean stop and a further backup make sure of it.
        lost.close();
        Broker restarted = rig.start(0, "tieredBackup", "true");
        long end = rig.fillSegment(restarted);
        await().until(() -> rig.hasBackupAfter(end));
        restarted.close();
        assertThatThrownBy(() -> rig.restore(0, true)).hasMessageContaining("is not an empty directory");
        rig.close();

        rig = new TierRig(folder, controlled);
        Restore.Result result = rig.restore(1, true);
        assertThat(result.brokerName()).isEqualTo("b");
        assertThat(result.logOffset()).isGreaterThan(end);
        assertThat(result.warnings()).isEmpty();
        Broker broker = rig.start(1, "tieredBackup", "true");
        awaitMaster(broker);
        rig.group.sendUntilStored(broker, "new");
        assertThat(rig.group.bodies(broker)).containsExactly("read", "unread", "new");
        assertThat(rig.group.offset(broker, "g")).isEqualTo(1);
        rig.ok(broker, new ResolveTransaction("open", true));
        rig.group.setClockAhead(Duration.ofHours(3));
        await().untilAsserted(() -> assertThat(rig.group.bodies(broker))
                .containsExactlyInAnyOrder("read", "unread", "new", "open", "delayed", "timer"));
        rig.evict(broker);
        assertThat(rig.group.bodies(broker)).hasSize(6);
    }

    @Test
    void restoreKeepsTheRetentionThatTheNewFileLacks() throws Exception {
        rig = new TierRig(folder, false);
        Broker lost = rig.start(0, "tieredBackup", "true", "fileReservedTime", "720");
        rig.send(lost, "old");
        long end = rig.fillSegment(lost);
        await().until(() -> rig.hasBackupAfter(end));
        rig.close();

        rig = new TierRig(folder, false);
        assertThat(rig.restore(1, true).settings().lines()).contains("fileReservedTime=720");
        rig.group.setClockAhead(Duration.ofDays(10));
        rig.start(1).close();
        Broker broker = rig.start(1);

        assertThat(StandardCharsets.UTF_8
                        .decode(rig.ok(broker, new GetBrokerConfig()).body())
                        .toString()
                        .lines())
                .contains("fileReservedTime=720");
        assertThat(rig.group.bodies(broker)).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicThatApacheDeletedDoesNotReplaceItsSuccessorInTheTier(boolean recreatedBeforeTheUpload) throws Exception {
        rig = new TierRig(folder, false);
        String[] noTier = {"tieredStoreUrl", "", "tieredLocalBytes", "0"};
        Broker former = rig.start(0, noTier);
        rig.send(former, "deleted0");
        rig.send(former, "deleted1");
        rig.fillSegment(former);
        former.close();
        rig.group.deleteQueuesLikeApache(0, "T");
        Broker next = recreatedBeforeTheUpload ? rig.start(0, noTier) : rig.start(0);
        if (!recreatedBeforeTheUpload) {
            rig.evict(next);
        }
        List<String> sent = List.of("new0", "new1", "new2");
        for (String body : sent) {
            rig.send(next, body);
        }
        next.close();

        Broker broker = rig.start(0);
        rig.evict(broker);

        assertThat(rig.group.bodies(broker)).isEqualTo(sent);
    }
}
