package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupHandlersTest {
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

    private static GroupConfig group(String name, String members) {
        String body = "{\"groupName\":\"" + name + "\"" + members + "}";
        return GroupConfig.decode(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void groupIsCreatedChangedAndShownAndEachChangeIsAudited() {
        try (LogLines audit = new LogLines("audit")) {
            broker.call(new CreateGroup(GroupConfig.of("g")));
            broker.call(new CreateGroups(List.of(group("g", ",\"retryMaxTimes\":3"), GroupConfig.of("g"))));
            broker.call(new CreateGroup(group("g", ",\"consumeEnable\":false")));

            assertThat(audit.of("group"))
                    .containsExactly(
                            "group created what=[g] peer=[10.0.0.9:10001] credential=[none] before=[nothing]"
                                    + " after=[defaults]",
                            "group changed what=[g] peer=[10.0.0.9:10001] credential=[none]"
                                    + " before=[retryMaxTimes=16] after=[retryMaxTimes=3]",
                            "group changed what=[g] peer=[10.0.0.9:10001] credential=[none]"
                                    + " before=[retryMaxTimes=3] after=[retryMaxTimes=16]",
                            "group changed what=[g] peer=[10.0.0.9:10001] credential=[none]"
                                    + " before=[consumeEnable=true] after=[consumeEnable=false]");
        }
        assertThat(GroupConfig.decode(broker.call(new GetGroupConfig("g")).body()))
                .isEqualTo(group("g", ",\"consumeEnable\":false"));
    }

    @Test
    void aQueryCreatesAGroupOnlyWithAutomaticCreation() {
        assertThat(GroupConfig.decode(broker.call(new GetGroupConfig("new")).body()))
                .isEqualTo(GroupConfig.of("new"));
        assertThat(broker.groups.contains("new")).isTrue();
        broker.groups.autoCreate(false);
        assertRefused(broker.call(new GetGroupConfig("no")), 26, "No group in this broker: [no]");
        assertThat(broker.groups.find("no")).isNull();
        assertRefused(
                broker.call(new CreateGroup(GroupConfig.of("a b"))),
                29,
                "group [a b] may only have the characters a-z A-Z 0-9 % | _ -");
    }

    @Test
    void offsetsOutliveTheirGroupWithoutCleanOffset() {
        broker.queues.queue("T", 0, 0, 9);
        broker.groups.put(GroupConfig.of("g"));
        broker.offsets.commit("g", "T", 0, 5);

        assertThat(broker.call(new DeleteGroup("g", false))).isEqualTo(Reply.OK);

        assertThat(broker.groups.find("g")).isNull();
        assertThat(broker.offsets.find("g", "T", 0)).hasValue(5);
    }

    @Test
    void listIsDeletedWholeOrNotAtAll() {
        broker.queues.queue("T", 0, 0, 9);
        for (String group : List.of("g", "h", "i")) {
            broker.groups.put(GroupConfig.of(group));
            broker.offsets.commit(group, "T", 0, 5);
        }

        assertThat(broker.call(new DeleteGroups(List.of("g", "TOOLS_CONSUMER"), true))
                        .code())
                .isEqualTo(29);
        assertThat(broker.groups.all()).containsKey("g");

        broker.call(new DeleteGroups(List.of("g", "h"), true));
        broker.call(new DeleteGroups(List.of("i"), false));
        assertThat(broker.groups.all()).doesNotContainKeys("g", "h", "i");
        assertThat(broker.offsets.groupsOf("T")).containsExactly("i");
    }

    @Test
    void cleanOffsetDeletesOffsetsAndRetries() {
        broker.queues.queue("T", 0, 0, 9).queue("%RETRY%g", 0, 0, 9);
        broker.groups.put(GroupConfig.of("g"));
        broker.groups.put(GroupConfig.of("other"));
        broker.topics.createForRetry("%RETRY%g", 1);
        broker.topics.createForRetry("%RETRY%g+T", 1);
        broker.topics.createForRetry("%RETRY%g2", 1);
        broker.topics.createForRetry("%DLQ%g", 1);
        broker.offsets.commit("g", "T", 0, 5);
        broker.offsets.commit("g", "%RETRY%g", 0, 5);
        broker.offsets.commit("other", "T", 0, 5);
        broker.send("%RETRY%g", 0, "failed", "a");
        broker.send("%DLQ%g", 0, "dead", "a");

        assertThat(broker.call(new DeleteGroup("g", true))).isEqualTo(Reply.OK);

        assertThat(broker.groups.find("g")).isNull();
        assertThat(broker.offsets.topicsOf("g")).isEmpty();
        assertThat(broker.offsets.topicsOf("other")).containsExactly("T");
        assertThat(broker.topics.all())
                .doesNotContainKeys("%RETRY%g", "%RETRY%g+T")
                .containsKeys("%RETRY%g2", "%DLQ%g");
        assertThat(broker.store.topics()).as("dead letters are for people").containsExactly("%DLQ%g");
        assertThat(broker.call(new DeleteGroup("g", true))).isEqualTo(Reply.OK);
    }

    @Test
    void deletingAGroupInUseWarnsThatItWillBeRecreated() {
        broker.groups.put(GroupConfig.of("g"));
        broker.join(7, "g", "T", "*");

        Reply response = broker.call(new DeleteGroup("g", true));

        assertThat(response.code()).isZero();
        assertThat(response.remark())
                .isEqualTo("1 consumers of the group are online and will create it again; stop them first, or set"
                        + " autoCreateSubscriptionGroup=false");
        assertRefused(
                broker.call(new DeleteGroup("TOOLS_CONSUMER", true)),
                29,
                "group [TOOLS_CONSUMER] is a system group and cannot be deleted");
    }

    @Test
    void readingATopicIsForbiddenAndAllowedAgain() {
        broker.groups.put(GroupConfig.of("g"));
        String readable = "{\"group\":\"g\",\"readable\":true,\"topic\":\"TBW102\"}";

        assertThat(text(broker.call(new GroupForbidden("g", "TBW102", null)))).isEqualTo(readable);
        try (LogLines audit = new LogLines("audit")) {
            assertThat(text(broker.call(new GroupForbidden("g", "TBW102", false))))
                    .isEqualTo(readable.replace("true", "false"));
            assertThat(broker.groups.mayRead("g", "TBW102")).isFalse();
            assertThat(text(broker.call(new GroupForbidden("g", "TBW102", true))))
                    .isEqualTo(readable);
            assertThat(audit.of("group's read permission changed what=[g of topic TBW102]"))
                    .hasSize(2);
        }
        assertRefused(broker.call(new GroupForbidden("g", "no", false)), 17, "topic[no] not exist");
        assertRefused(broker.call(new GroupForbidden("no", "TBW102", false)), 26, "No group in this broker: [no]");
    }

    @Test
    void allGroupsAreListed() {
        broker.groups.put(GroupConfig.of("g"));
        broker.groups.setReadable("g", "TBW102", false);

        Reply all = broker.call(new GetAllGroupConfig(TablePage.WHOLE));
        Reply page = broker.call(new GetAllGroupConfig(new TablePage(0, 2, null)));

        assertThat(all.ext().get("totalGroupNum"))
                .isEqualTo(Integer.toString(broker.groups.all().size()));
        assertThat(GroupTable.decode(all.body())).isEqualTo(broker.groups.table());
        GroupTable two = GroupTable.decode(page.body());
        assertThat(two.groups()).hasSize(2);
        assertThat(two.forbidden()).isEmpty();
    }

    @Test
    void aTopicsConsumersAreThoseOnlineAndThoseWithOffsets() {
        broker.queues.queue("T", 0, 0, 9);
        broker.offsets.commit("away", "T", 0, 5);
        broker.join(7, "here", "T", "*");
        broker.join(8, "elsewhere", "U", "*");

        assertThat(text(broker.call(new QueryTopicConsumeByWho("T")))).isEqualTo("{\"groupList\":[\"away\",\"here\"]}");
    }
}
