package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.pharos.broker.state.offset.Commit;
import io.pharos.protocol.broker.BrokerConsumeStats;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.ConsumeTimeSpans;
import io.pharos.protocol.broker.GetBrokerConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumeTimeSpan;
import io.pharos.protocol.broker.QueryCorrectionOffset;
import io.pharos.protocol.broker.QueryTopicsByConsumer;
import io.pharos.protocol.frame.Reply;
import io.pharos.testkit.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupProgressHandlersTest {
    private static final String QUEUE_0 = "{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\"T\"}";
    private static final String QUEUE_1 = "{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}";

    @TempDir
    private Path folder;

    @AutoClose
    private OffsetFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new OffsetFixture(folder);
        broker.topic("T", false);
        broker.topic("U", true);
        broker.groups.addAll(Set.of("G", "H"));
        broker.queues
                .queue("T", 0, 10, 100)
                .queue("T", 1, 0, 0)
                .queue("U", 0, 0, 8)
                .queue("U", 1, 0, 0);
    }

    @Test
    void theProgressOfAGroupInAllItsTopics() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.pulled("G", "T", 0, 0, 50);

        assertThat(text(broker.call(new GetConsumeStats("G", null, null))))
                .isEqualTo("{\"consumeTps\":0.25,\"offsetTable\":{" + QUEUE_0
                        + ":{\"brokerOffset\":100,\"consumerOffset\":42,\"lastTimestamp\":410,\"pullOffset\":50},"
                        + QUEUE_1
                        + ":{\"brokerOffset\":0,\"consumerOffset\":0,\"lastTimestamp\":0,\"pullOffset\":0}}}");
        assertThat(text(broker.call(new GetConsumeStats("none", "", ""))))
                .isEqualTo("{\"consumeTps\":0.0,\"offsetTable\":{}}");
    }

    @Test
    void topicsThatNoOnlineMemberSubscribesAreLeftOutUnlessListed() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.commit("G", "U", 0, 4);
        broker.online.put("G", Set.of("U"));

        assertThat(topics(new GetConsumeStats("G", null, null))).containsExactly("U");
        assertThat(topics(new GetConsumeStats("G", "T", null))).isEmpty();
        assertThat(topics(new GetConsumeStats("G", null, "T;no;"))).containsExactly("T");
        broker.online.clear();
        assertThat(topics(new GetConsumeStats("G", "T", null))).containsExactly("T");
        assertThat(topics(new GetConsumeStats("G", null, null))).containsExactlyInAnyOrder("T", "U");
    }

    private Set<String> topics(GetConsumeStats request) {
        ConsumeStats stats = ConsumeStats.decode(broker.call(request).body());
        return stats.queues().keySet().stream().map(MessageQueue::topic).collect(Collectors.toSet());
    }

    @Test
    void theProgressOfAllGroupsSumsUp() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.pulled("G", "T", 0, 0, 50);
        broker.offsets.commit("G", "U", 0, 4);

        BrokerConsumeStats all = BrokerConsumeStats.decode(
                broker.call(new GetBrokerConsumeStats(false)).body());
        BrokerConsumeStats ordered = BrokerConsumeStats.decode(
                broker.call(new GetBrokerConsumeStats(true)).body());

        assertThat(all.brokerAddr()).isEqualTo("10.0.0.1:10911");
        assertThat(all.groups().get("G")).hasSize(2);
        assertThat(all.groups().get("H")).isEmpty();
        assertThat(all.totalLag()).isEqualTo(58 + 4);
        assertThat(all.totalInFlight()).isEqualTo(8);
        assertThat(ordered.groups().get("G")).hasSize(1);
        assertThat(ordered.totalLag()).isEqualTo(4);
    }

    @Test
    void theDelayOfAGroupIsTheAgeOfItsNextMessage() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.clock.jumpWallTo(5000);

        ConsumeTimeSpans behind = spans("T", "G");
        assertThat(behind.spans())
                .containsExactly(
                        new ConsumeTimeSpans.Span(new MessageQueue("T", "b", 0), 100, 990, 410, 5000 - 420),
                        new ConsumeTimeSpans.Span(new MessageQueue("T", "b", 1), -1, -1, -1, 0));
        ConsumeTimeSpans fresh = spans("T", "new");
        assertThat(fresh.spans().get(0))
                .isEqualTo(new ConsumeTimeSpans.Span(new MessageQueue("T", "b", 0), 100, 990, 100, 5000 - 100));
        broker.offsets.commit("G", "T", 0, 100);
        assertThat(spans("T", "G").spans().get(0).delayMillis()).isZero();
        assertRefused(broker.call(new QueryConsumeTimeSpan("no", "G")), 17, "topic[no] not exist");
    }

    private ConsumeTimeSpans spans(String topic, String group) {
        return ConsumeTimeSpans.decode(
                broker.call(new QueryConsumeTimeSpan(topic, group)).body());
    }

    @Test
    void theLowestOffsetsLeaveLiveOnesAsTheyAre() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.commit("H", "T", 0, 30);
        broker.offsets.commit("old", "T", 0, 3);
        broker.offsets.commit("old", "T", 1, 0);

        assertThat(text(broker.call(new QueryCorrectionOffset(null, "none", "T"))))
                .isEqualTo("{\"correctionOffsets\":{0:30,1:0}}");
        assertThat(text(broker.call(new QueryCorrectionOffset("H,", "H", "T"))))
                .isEqualTo("{\"correctionOffsets\":{0:9223372036854775807,1:0}}");
        assertThat(text(broker.call(new QueryCorrectionOffset("H,G,old", "old", "T"))))
                .isEqualTo("{\"correctionOffsets\":{}}");

        assertThat(broker.offsets.find("H", "T", 0)).hasValue(30);
        assertThat(broker.offsets.groupsOf("T")).containsExactly("G", "H", "old");
    }

    @Test
    void theTopicsOfAGroup() {
        broker.offsets.commit("G", "U", 0, 4);
        broker.offsets.commit("G", "T", 0, 42);

        assertThat(text(broker.call(new QueryTopicsByConsumer("G"))))
                .isEqualTo("{\"brokerAddr\":\"10.0.0.1:10911\",\"topicList\":[\"T\",\"U\"]}");
        assertThat(text(broker.call(new QueryTopicsByConsumer("none")))).contains("\"topicList\":[]");
    }

    @Test
    void aResetByTimeMovesAllQueuesOfAnOfflineGroupAndIsOnDisk() throws Exception {
        broker.offsets.commit("G", "T", 0, 90);

        Reply response = broker.call(new InvokeBrokerToResetOffset("G", "T", -1, null, 205, true));

        assertThat(text(response)).isEqualTo("{\"offsetTable\":{" + QUEUE_0 + ":21," + QUEUE_1 + ":0}}");
        broker.log.snapshot();
        assertThat(Files.readString(folder.resolve("consumerOffset.json")))
                .contains("\"offsetTable\":{\"T@G\":{0:21,1:0}}", "\"resetOffsetTable\":{\"T@G\":{\"0\":21,\"1\":0}}");
        assertThat(broker.offsets.commit("G", "T", 0, 95)).isEqualTo(Commit.RESET_PENDING);
        assertThat(broker.offsets.findReset("G", "T", 0)).hasValue(21);
        assertThat(broker.offsets.findReset("G", "T", 1)).hasValue(0);
    }

    @Test
    void resetsAndCopiesAreAudited() {
        broker.offsets.commit("G", "T", 0, 90);
        try (LogLines audit = new LogLines("audit")) {
            broker.call(new InvokeBrokerToResetOffset("G", "T", 0, 77L, -1, false));
            broker.call(new CloneGroupOffset("G", "new", "T", true));
            broker.call(new CloneGroupOffset("none", "new", "T", true));
            assertThat(audit.of("offsets"))
                    .hasSize(2)
                    .first(STRING)
                    .contains("offsets reset what=[G of topic T] peer=[")
                    .endsWith("credential=[none] before=[{0=90}] after=[{0=77}]");
            assertThat(audit.of("offsets copied").get(0))
                    .contains("what=[new]")
                    .endsWith("before=[its own] after=[1 of G in [T]]");
        }
    }

    @Test
    void aResetGoesToTheEndForNegativeTimesAndForwardWithoutForce() {
        assertThat(text(broker.call(new InvokeBrokerToResetOffset("G", "T", -1, null, -1, false))))
                .contains(QUEUE_0 + ":100", QUEUE_1 + ":0");
    }

    @Test
    void aResetOfOneQueueGoesByTheOffsetAndLeavesTheOthers() {
        broker.offsets.commit("G", "T", 1, 0);

        assertThat(text(broker.call(new InvokeBrokerToResetOffset("G", "T", 0, 77L, -1, false))))
                .isEqualTo("{\"offsetTable\":{" + QUEUE_0 + ":77}}");
        assertThat(text(broker.call(new InvokeBrokerToResetOffset("G", "T", 0, -1L, 300, false))))
                .isEqualTo("{\"offsetTable\":{" + QUEUE_0 + ":30}}");
        assertThat(broker.offsets.of("G", "T")).isEqualTo(Map.of(0, 30L, 1, 0L));
        assertThat(broker.offsets.findReset("G", "T", 1)).isEmpty();
    }

    @Test
    void invalidResetIsRejectedAndChangesNothing() {
        broker.offsets.commit("G", "T", 0, 90);

        assertRefused(
                broker.call(new InvokeBrokerToResetOffset("G", "no", -1, null, 1, false)),
                17,
                "Topic no does not exist");
        assertRefused(
                broker.call(new InvokeBrokerToResetOffset("no", "T", -1, null, 1, false)),
                26,
                "Group no does not exist");
        assertRefused(
                broker.call(new InvokeBrokerToResetOffset("G", "T", 0, 101L, 1, false)),
                1,
                "Target offset 101 not in consume queue range [10-100]");
        assertRefused(
                broker.call(new InvokeBrokerToResetOffset("G", "T", 0, 9L, 1, false)),
                1,
                "Target offset 9 not in consume queue range [10-100]");
        assertRefused(
                broker.call(new InvokeBrokerToResetOffset("G", "T", 5, 0L, 1, false)),
                29,
                "queueId[5] refused: topic[T] has 2 queues to read from, from 0");
        assertThat(broker.offsets.of("G", "T")).isEqualTo(Map.of(0, 90L));
        assertThat(broker.offsets.findReset("G", "T", 0)).isEmpty();
    }

    @Test
    void aResetThatTheCommitLogRefusesHasNoEffect() {
        broker.offsets.commit("G", "T", 0, 90);
        broker.log.store().log().fence("no master");

        Reply response = broker.call(new InvokeBrokerToResetOffset("G", "T", -1, null, 205, true));

        assertRefused(response, 14, "change not stored: no master");
        assertThat(broker.offsets.find("G", "T", 0)).hasValue(90);
    }

    @Test
    void aCloneCopiesAllTopicsOfTheSource() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.offsets.commit("G", "U", 0, 4);

        Reply response = broker.call(new CloneGroupOffset("G", "new", null, true));

        assertThat(response.code()).isZero();
        assertThat(response.remark()).isEqualTo("2 offsets copied, topics checked: 2");
        assertThat(broker.offsets.of("new", "T")).isEqualTo(Map.of(0, 42L));
        assertThat(broker.offsets.of("new", "U")).isEqualTo(Map.of(0, 4L));
    }

    @Test
    void aCloneOfOneTopicLeavesOutWhatOnlineMembersDoNotSubscribe() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.online.put("G", Set.of("U"));

        assertThat(broker.call(new CloneGroupOffset("G", "new", "T", false)).remark())
                .isEqualTo("0 offsets copied, topics checked: 0");
        assertThat(broker.call(new CloneGroupOffset("G", "new", "T", true)).remark())
                .isEqualTo("1 offsets copied, topics checked: 1");
        assertRefused(broker.call(new CloneGroupOffset("G", "new", "no", true)), 17, "topic[no] not exist");
    }

    @Test
    void aStoreThatCannotBeReadIsAnErrorAndNoProgress() {
        broker.offsets.commit("G", "T", 0, 42);
        broker.queues.breakDown();

        assertThat(broker.call(new GetConsumeStats("G", null, null)).code()).isEqualTo(1);
        assertThat(broker.call(new InvokeBrokerToResetOffset("G", "T", -1, null, 5, true))
                        .code())
                .isEqualTo(1);
        assertThat(broker.offsets.find("G", "T", 0)).hasValue(42);
    }
}
