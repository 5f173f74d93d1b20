package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetSystemTopics;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.DeleteTopics;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicList;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicHandlersTest {
    @TempDir
    private Path folder;

    private AdminFixture broker;

    @BeforeEach
    void open() throws IOException {
        broker = new AdminFixture(folder);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private static TopicConfig topic(String name, int queues) {
        return new TopicConfig(name, queues, queues, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    @Test
    void topicIsCreatedChangedAndShownAndEachChangeIsAudited() {
        try (LogLines audit = new LogLines("audit")) {
            assertThat(broker.call(new CreateTopic(topic("T", 4), "TBW102", null)))
                    .isEqualTo(Reply.OK);
            assertThat(broker.call(new CreateTopic(topic("T", 4), "TBW102", null)))
                    .isEqualTo(Reply.OK);
            assertThat(broker.call(new CreateTopics(List.of(topic("T", 5), topic("U", 1)))))
                    .isEqualTo(Reply.OK);

            assertThat(audit.of("topic"))
                    .containsExactly(
                            "topic created what=[T] peer=[10.0.0.9:10001] credential=[none] before=[nothing]"
                                    + " after=[readQueueNums=4 writeQueueNums=4 perm=6 order=false topicSysFlag=0"
                                    + " topicFilterType=SINGLE_TAG attributes={}]",
                            "topic changed what=[T] peer=[10.0.0.9:10001] credential=[none]"
                                    + " before=[readQueueNums=4 writeQueueNums=4]"
                                    + " after=[readQueueNums=5 writeQueueNums=5]",
                            "topic created what=[U] peer=[10.0.0.9:10001] credential=[none] before=[nothing]"
                                    + " after=[readQueueNums=1 writeQueueNums=1 perm=6 order=false topicSysFlag=0"
                                    + " topicFilterType=SINGLE_TAG attributes={}]");
        }
        assertThat(text(broker.call(new GetTopicConfig("T", true))))
                .isEqualTo(
                        "{\"attributes\":{},\"order\":false,\"perm\":6,\"readQueueNums\":5,"
                                + "\"topicFilterType\":\"SINGLE_TAG\",\"topicName\":\"T\",\"topicSysFlag\":0,\"writeQueueNums\":5}");
        assertRefused(broker.call(new GetTopicConfig("no", null)), 17, "No topic in this broker. topic: no");
    }

    @Test
    void invalidTopicChangeIsRejectedWithItsReason() {
        assertRefused(
                broker.call(new CreateTopic(topic("TBW102", 4), "", null)),
                29,
                "The topic[TBW102] is conflict with system topic.");
        assertRefused(broker.call(new DeleteTopicInBroker("c")), 29, "The topic[c] is conflict with system topic.");
        assertThat(broker.topics.find("c")).isNotNull();
    }

    @Test
    void deletionRemovesAllStateThatARecreatedTopicWouldInherit() throws IOException {
        broker.topics.put(topic("T", 4));
        broker.topics.put(topic("U", 4));
        broker.topics.createForRetry("%RETRY%g+T", 1);
        broker.topics.createForRetry("%RETRY%g_T", 1);
        broker.topics.createForRetry("%RETRY%h_T", 1);
        broker.topics.createForRetry("%RETRY%i_T", 1);
        broker.groups.put(GroupConfig.of("h_T"));
        broker.queues.queue("T", 0, 0, 9).queue("U", 0, 0, 9).queue("%RETRY%g_T", 0, 0, 0);
        broker.offsets.commit("g", "%RETRY%g_T", 0, 0);
        for (String group : List.of("g", "h", "i")) {
            broker.groups.put(GroupConfig.of(group));
            broker.offsets.commit(group, "T", 0, 5);
            broker.offsets.commit(group, "U", 0, 5);
        }
        broker.groups.setReadable("g", "T", false);
        broker.send("T", 0, "old", "a");
        broker.send("U", 0, "kept", "a");
        broker.statistics.stored("T", 0, 1, 1);

        try (LogLines audit = new LogLines("audit")) {
            assertThat(broker.call(new DeleteTopicInBroker("T"))).isEqualTo(Reply.OK);
            assertThat(broker.call(new DeleteTopicInBroker("T"))).isEqualTo(Reply.OK);
            assertThat(audit.of("topic deleted what=[T]")).hasSize(1);
        }

        assertThat(broker.topics.all()).doesNotContainKeys("T", "%RETRY%g+T", "%RETRY%g_T");
        assertThat(broker.topics.find("%RETRY%h_T"))
                .as("the plain retries of another group")
                .isNotNull();
        assertThat(broker.topics.find("%RETRY%i_T"))
                .as("the plain retries of a deleted group")
                .isNotNull();
        assertThat(broker.offsets.groupsOf("T")).isEmpty();
        assertThat(broker.offsets.groupsOf("U")).containsExactly("g", "h", "i");
        assertThat(broker.store.topics()).containsExactly("U");
        assertThat(broker.store.maxOffset("T", 0)).isZero();
        assertThat(broker.groups.mayRead("g", "T")).isTrue();
        assertThat(broker.statistics.find("TOPIC_PUT_NUMS", "T")).isNull();
    }

    @Test
    void listIsDeletedWholeOrNotAtAll() {
        List.of("T", "U", "V").forEach(name -> broker.topics.put(topic(name, 1)));

        assertThat(broker.call(new DeleteTopics(List.of("T", "SCHEDULE_TOPIC_XXXX")))
                        .code())
                .isEqualTo(29);
        assertThat(broker.topics.all()).containsKey("T");

        assertThat(broker.call(new DeleteTopics(List.of("T", "missing", "U", "T"))))
                .isEqualTo(Reply.OK);
        assertThat(broker.topics.all()).doesNotContainKeys("T", "U").containsKey("V");
    }

    @Test
    void repeatedDeletionRemovesLeftovers() {
        broker.send("T", 0, "old", "a");

        assertThat(broker.call(new DeleteTopicInBroker("T"))).isEqualTo(Reply.OK);
        assertThat(broker.call(new DeleteTopicInBroker("../topics.json"))).isEqualTo(Reply.OK);

        assertThat(broker.store.topics()).isEmpty();
        assertThat(folder.resolve("topics.json")).exists();
    }

    @Test
    void allTopicsAreListedAtOnceOrInPages() {
        broker.topics.put(topic("T", 4));
        int total = broker.topics.all().size();

        Reply whole = broker.call(new GetAllTopicConfig(TablePage.WHOLE));
        Reply page = broker.call(new GetAllTopicConfig(new TablePage(0, 2, null)));

        assertThat(whole.ext().get("totalTopicNum")).isEqualTo(Integer.toString(total));
        TopicTable table = TopicTable.decode(whole.body());
        assertThat(table.topics()).isEqualTo(broker.topics.all());
        assertThat(table.dataVersion()).isEqualTo(broker.topics.table().dataVersion());
        assertThat(page.ext().get("totalTopicNum")).isEqualTo(Integer.toString(total));
        assertThat(TopicTable.decode(page.body()).topics()).hasSize(2);
    }

    @Test
    void systemTopicsAreListed() {
        Reply response = broker.call(new GetSystemTopics());

        assertThat(TopicList.decode(response.body()).topics()).contains("TBW102", "SCHEDULE_TOPIC_XXXX", "c", "b");
    }
}
