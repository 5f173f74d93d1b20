package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.GroupForbidden;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.QueryConsumeQueue;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.common.attribute.AttributeParser;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.body.CreateTopicListRequestBody;
import org.apache.rocketmq.remoting.protocol.body.GetConsumerStatusBody;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.body.SubscriptionGroupList;
import org.apache.rocketmq.remoting.protocol.body.SubscriptionGroupWrapper;
import org.apache.rocketmq.remoting.protocol.body.TopicConfigAndMappingSerializeWrapper;
import org.apache.rocketmq.remoting.protocol.header.CreateTopicRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.DeleteSubscriptionGroupRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.DeleteTopicRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetAllSubscriptionGroupRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetAllSubscriptionGroupResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.GetAllTopicConfigRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetAllTopicConfigResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.GetConsumerStatusRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetSubscriptionGroupConfigRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetTopicConfigRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumeQueueRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.UpdateGroupForbiddenRequestHeader;
import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicyType;
import org.apache.rocketmq.remoting.protocol.subscription.SimpleSubscriptionData;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the requests and bodies for topics, groups and the broker with Apache RocketMQ's classes. */
class AdminAgreementTest {
    private static final TopicConfig TOPIC =
            new TopicConfig("T", 4, 3, 6, 0, true, "SINGLE_TAG", Map.of("+message.type", "FIFO", "-a", ""));
    private static final TablePage PAGE = new TablePage(7, 2000, new DataVersion(0, 9, 3));

    static Stream<Arguments> requests() {
        return Stream.of(
                Arguments.of(new CreateTopic(TOPIC, "TBW102", false), CreateTopicRequestHeader.class),
                Arguments.of(new GetAllTopicConfig(PAGE), GetAllTopicConfigRequestHeader.class),
                Arguments.of(new DeleteTopicInBroker("T"), DeleteTopicRequestHeader.class),
                Arguments.of(new GetTopicConfig("T", true), GetTopicConfigRequestHeader.class),
                Arguments.of(new GetAllGroupConfig(PAGE), GetAllSubscriptionGroupRequestHeader.class),
                Arguments.of(new CollectConsumerStatus("T", "g", "c"), GetConsumerStatusRequestHeader.class),
                Arguments.of(new CollectConsumerStatus("T", "g", null), GetConsumerStatusRequestHeader.class),
                Arguments.of(new GetGroupConfig("g"), GetSubscriptionGroupConfigRequestHeader.class),
                Arguments.of(new GroupForbidden("g", "T", false), UpdateGroupForbiddenRequestHeader.class),
                Arguments.of(new QueryConsumeQueue("T", 1, 5, 10, "g"), QueryConsumeQueueRequestHeader.class));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void requestRoundTripsThroughApache(Request request, Class<? extends CommandCustomHeader> theirs) throws Exception {
        for (SerializeType type : SerializeType.values()) {
            CommandCustomHeader read = Headers.readByThem(request.toExt(), theirs, type);

            assertThat(Headers.fields(read)).isEqualTo(Headers.fields(request.toExt()));
            assertThat((Request) request.spec().decode(Headers.readByUs(read, type)))
                    .isEqualTo(request);
        }
    }

    @Test
    void groupDeletionRoundTripsWithoutTheFieldOfRelease4() throws Exception {
        DeleteGroup request = new DeleteGroup("g", true);
        for (SerializeType type : SerializeType.values()) {
            var read = Headers.readByThem(request.toExt(), DeleteSubscriptionGroupRequestHeader.class, type);

            assertThat(Headers.fields(read)).isEqualTo(Map.of("groupName", "g", "cleanOffset", "true"));
            assertThat(DeleteGroup.SPEC.decode(Headers.readByUs(read, type))).isEqualTo(request);
        }
    }

    @Test
    void responseFields() throws Exception {
        TopicTable none = new TopicTable(DataVersion.NONE, new TreeMap<>(), new TreeMap<>());
        for (SerializeType type : SerializeType.values()) {
            assertThat(Headers.readByThem(
                                    new GetAllTopicConfig.Answer(7, none).toExt(),
                                    GetAllTopicConfigResponseHeader.class,
                                    type)
                            .getTotalTopicNum())
                    .isEqualTo(7);
            assertThat(Headers.readByThem(
                                    new GetAllGroupConfig.Answer(7).toExt(),
                                    GetAllSubscriptionGroupResponseHeader.class,
                                    type)
                            .getTotalGroupNum())
                    .isEqualTo(7);
        }
    }

    @Test
    void attributeChangesUseApacheSyntax() throws Exception {
        ExtFields fields = new CreateTopic(TOPIC, "", null).toExt();

        assertThat(AttributeParser.parseToMap(fields.get("attributes"))).isEqualTo(TOPIC.attributes());
        assertThat(CreateTopic.SPEC
                        .decode(Command.request(17, 1, fields, Command.NO_BODY))
                        .topic()
                        .attributes())
                .isEqualTo(AttributeParser.parseToMap("-a,+message.type=FIFO"));
    }

    @Test
    void listsOfTopicsAndGroups() {
        CreateTopics topics = new CreateTopics(List.of(TOPIC));
        CreateGroups groups = new CreateGroups(List.of(GroupConfig.of("g")));

        var theirTopics = RemotingSerializable.decode(topics.body().array(), CreateTopicListRequestBody.class);
        var theirGroups = RemotingSerializable.decode(groups.body().array(), SubscriptionGroupList.class);

        assertThat(theirTopics.getTopicConfigList().get(0).getAttributes()).isEqualTo(TOPIC.attributes());
        assertThat(CreateTopics.SPEC.decode(
                        Command.request(18, 1, ExtFields.EMPTY, ByteBuffer.wrap(theirTopics.encode()))))
                .isEqualTo(topics);
        assertThat(CreateGroups.SPEC.decode(
                        Command.request(225, 1, ExtFields.EMPTY, ByteBuffer.wrap(theirGroups.encode()))))
                .isEqualTo(groups);
    }

    @Test
    void aGroupWithAllThatItCanHaveComesBackAsItWas() {
        SubscriptionGroupConfig theirs = new SubscriptionGroupConfig();
        theirs.setGroupName("g");
        theirs.setConsumeMessageOrderly(true);
        theirs.setSubscriptionDataSet(Set.of(new SimpleSubscriptionData("t", "TAG", "*", 5)));
        theirs.setAttributes(Map.of("+priority.factor", "50"));
        GroupRetryPolicy policy = new GroupRetryPolicy();
        policy.setType(GroupRetryPolicyType.EXPONENTIAL);
        policy.setExponentialRetryPolicy(new ExponentialRetryPolicy(1_000, 2_000, 2));
        theirs.setGroupRetryPolicy(policy);
        byte[] body = RemotingSerializable.encode(theirs);

        CreateGroup ours = CreateGroup.SPEC.decode(Command.request(200, 1, ExtFields.EMPTY, ByteBuffer.wrap(body)));

        assertThat(ours.body().array()).isEqualTo(body);
    }

    @Test
    void bothTables() {
        TopicConfig plain = new TopicConfig("T", 4, 3, 6, 0, true, "SINGLE_TAG", Map.of("message.type", "FIFO"));
        TopicTable topics =
                new TopicTable(new DataVersion(1, 2, 3), new TreeMap<>(Map.of("T", plain)), new TreeMap<>());
        GroupTable groups =
                new GroupTable(new DataVersion(1, 2, 3), Map.of("g", GroupConfig.of("g")), Map.of("g", Map.of("T", 4)));

        var theirTopics = RemotingSerializable.decode(
                new GetAllTopicConfig.Answer(1, topics).encode(), TopicConfigAndMappingSerializeWrapper.class);
        var theirGroups = RemotingSerializable.decode(groups.encode(), SubscriptionGroupWrapper.class);

        assertThat(theirTopics.getTopicConfigTable())
                .extractingByKey("T")
                .satisfies(topic -> assertThat(topic.getWriteQueueNums()).isEqualTo(3));
        assertThat(theirTopics.getMappingDataVersion().getTimestamp()).isZero();
        assertThat(TopicTable.decode(ByteBuffer.wrap(theirTopics.encode()))).isEqualTo(topics);
        assertThat(theirGroups.encode()).isEqualTo(groups.encode());
    }

    @Test
    void adminResponseBodies() {
        var ha = RemotingSerializable.decode(new GetBrokerHaStatus.Answer(7).encode(), HARuntimeInfo.class);
        var forbidden = RemotingSerializable.decode(
                new GroupForbidden.Answer("g", "T", true).encode(),
                org.apache.rocketmq.remoting.protocol.subscription.GroupForbidden.class);
        var entries = RemotingSerializable.decode(
                new QueryConsumeQueue.Answer(
                                Subscription.toTags("T", "a||b", 1),
                                "f",
                                List.of(new QueryConsumeQueue.Entry(70, 9, -3, true, "n")),
                                8,
                                2)
                        .encode(),
                QueryConsumeQueueResponseBody.class);

        assertThat(ha.isMaster()).isTrue();
        assertThat(ha.getMasterCommitLogMaxOffset()).isEqualTo(7);
        assertThat(ha.getHaConnectionInfo()).isEmpty();
        assertThat(forbidden.getReadable()).isTrue();
        assertThat(entries.getMaxQueueIndex()).isEqualTo(8);
        assertThat(entries.getSubscriptionData().getTagsSet()).containsExactlyInAnyOrder("a", "b");
        assertThat(entries.getQueueData().get(0).getTagsCode()).isEqualTo(-3);
    }

    @Test
    @SuppressWarnings("deprecation") // Apache RocketMQ's tools still use this deprecated body.
    void consumerOffsetsOfGroupMembers() {
        var queue = new org.apache.rocketmq.common.message.MessageQueue("T", "b", 1);
        GetConsumerStatusBody client = new GetConsumerStatusBody();
        client.setMessageQueueTable(Map.of(queue, 5L));

        var queues = CollectConsumerStatus.Answer.decodeClient(ByteBuffer.wrap(client.encode()));
        var theirs = RemotingSerializable.decode(
                new CollectConsumerStatus.Answer(new TreeMap<>(Map.of("c", queues))).encode(),
                GetConsumerStatusBody.class);

        assertThat(queues).containsExactly(Map.entry(new MessageQueue("T", "b", 1), 5L));
        assertThat(theirs.getConsumerTable()).isEqualTo(Map.of("c", Map.of(queue, 5L)));
    }
}
