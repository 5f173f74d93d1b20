package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Codes, names, fields and bodies of the requests about topics, groups and the broker, as Apache RocketMQ has them. */
class AdminRequestsTest {
    private static final TopicConfig TOPIC =
            new TopicConfig("T", 4, 3, 6, 0, true, "SINGLE_TAG", Map.of("+message.type", "FIFO", "-a", ""));
    private static final String TOPIC_BODY =
            "{\"attributes\":{\"+message.type\":\"FIFO\",\"-a\":\"\"},\"order\":true,\"perm\":6,\"readQueueNums\":4,"
                    + "\"topicFilterType\":\"SINGLE_TAG\",\"topicName\":\"T\",\"topicSysFlag\":0,\"writeQueueNums\":3}";
    private static final String GROUP_BODY =
            "{\"attributes\":{},\"brokerId\":0,\"consumeBroadcastEnable\":true,\"consumeEnable\":true,"
                    + "\"consumeFromMinEnable\":true,\"consumeMessageOrderly\":false,\"consumeTimeoutMinute\":15,"
                    + "\"groupName\":\"g\",\"groupRetryPolicy\":{\"type\":\"CUSTOMIZED\"},\"groupSysFlag\":0,"
                    + "\"notifyConsumerIdsChangedEnable\":true,\"retryMaxTimes\":16,\"retryQueueNums\":1,"
                    + "\"whichBrokerWhenConsumeSlowly\":1}";
    private static final TablePage PAGE = new TablePage(7, 2000, new DataVersion(0, 9, 3));
    private static final String VERSION = "{\"counter\":3,\"stateVersion\":0,\"timestamp\":9}";

    static Stream<Arguments> requests() {
        return Stream.concat(Stream.concat(ofTopics(), ofGroups()), ofTheBroker());
    }

    private static Stream<Arguments> ofTopics() {
        return Stream.of(
                of(
                        new CreateTopic(TOPIC, "TBW102", null),
                        17,
                        "UPDATE_AND_CREATE_TOPIC",
                        "{topic=T, defaultTopic=TBW102, readQueueNums=4, writeQueueNums=3, perm=6,"
                                + " topicFilterType=SINGLE_TAG, topicSysFlag=0, order=true,"
                                + " attributes=+message.type=FIFO,-a}",
                        ""),
                of(
                        new CreateTopics(List.of(TOPIC)),
                        18,
                        "UPDATE_AND_CREATE_TOPIC_LIST",
                        "{}",
                        "{\"topicConfigList\":[" + TOPIC_BODY + "]}"),
                of(new GetAllTopicConfig(TablePage.WHOLE), 21, "GET_ALL_TOPIC_CONFIG", "{}", ""),
                of(
                        new GetAllTopicConfig(PAGE),
                        21,
                        "GET_ALL_TOPIC_CONFIG",
                        "{topicSeq=7, dataVersion=" + VERSION + ", maxTopicNum=2000}",
                        ""),
                of(new DeleteTopicInBroker("T"), 215, "DELETE_TOPIC_IN_BROKER", "{topic=T}", ""),
                of(new GetSystemTopics(), 305, "GET_SYSTEM_TOPIC_LIST_FROM_BROKER", "{}", ""),
                of(new GetTopicConfig("T", true), 351, "GET_TOPIC_CONFIG", "{topic=T, lo=true}", ""));
    }

    private static Stream<Arguments> ofGroups() {
        return Stream.of(
                of(new CreateGroup(GroupConfig.of("g")), 200, "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP", "{}", GROUP_BODY),
                of(
                        new CreateGroups(List.of(GroupConfig.of("g"))),
                        225,
                        "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST",
                        "{}",
                        "{\"groupConfigList\":[" + GROUP_BODY + "]}"),
                of(
                        new GetAllGroupConfig(PAGE),
                        201,
                        "GET_ALL_SUBSCRIPTIONGROUP_CONFIG",
                        "{groupSeq=7, dataVersion=" + VERSION + ", maxGroupNum=2000}",
                        ""),
                of(
                        new DeleteGroup("g", true),
                        207,
                        "DELETE_SUBSCRIPTIONGROUP",
                        "{groupName=g, cleanOffset=true, removeOffset=true}",
                        ""),
                of(
                        new CollectConsumerStatus("T", "g", "c"),
                        223,
                        "INVOKE_BROKER_TO_GET_CONSUMER_STATUS",
                        "{topic=T, group=g, clientAddr=c}",
                        ""),
                of(new GetGroupConfig("g"), 352, "GET_SUBSCRIPTIONGROUP_CONFIG", "{group=g}", ""),
                of(
                        new GroupForbidden("g", "T", false),
                        353,
                        "UPDATE_AND_GET_GROUP_FORBIDDEN",
                        "{group=g, topic=T, readable=false}",
                        ""));
    }

    private static Stream<Arguments> ofTheBroker() {
        return Stream.of(
                of(new GetBrokerRuntimeInfo(), 28, "GET_BROKER_RUNTIME_INFO", "{}", ""),
                of(new CleanUp(CleanUp.What.EXPIRED_QUEUES), 306, "CLEAN_EXPIRED_CONSUMEQUEUE", "{}", ""),
                of(new CleanUp(CleanUp.What.UNUSED_TOPICS), 316, "CLEAN_UNUSED_TOPIC", "{}", ""),
                of(new CleanUp(CleanUp.What.EXPIRED_LOG), 329, "DELETE_EXPIRED_COMMITLOG", "{}", ""),
                of(
                        new QueryConsumeQueue("T", 1, 5, 10, "g"),
                        321,
                        "QUERY_CONSUME_QUEUE",
                        "{topic=T, queueId=1, index=5, count=10, consumerGroup=g}",
                        ""),
                of(new GetBrokerHaStatus(), 907, "GET_BROKER_HA_STATUS", "{}", ""));
    }

    private static Arguments of(Request request, int code, String name, String fields, String body) {
        return Arguments.of(request, code, name, fields, body);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void wireFormatMatchesApacheRocketMq(Request request, int code, String name, String fields, String body) {
        RequestSpec<?> spec = request.spec();
        assertThat(spec.code()).isEqualTo(code);
        assertThat(spec.name()).isEqualTo(name);
        assertThat(request.toExt().toString()).isEqualTo(fields);
        assertThat(StandardCharsets.UTF_8.decode(request.body()).toString()).isEqualTo(body);
        assertThat(spec.decode(Command.request(code, 1, request.toExt(), request.body())))
                .isEqualTo(request);
        assertThat(BrokerRequests.ALL).contains(spec);
    }

    @ParameterizedTest
    @CsvSource({
        "topic, UPDATE_AND_CREATE_TOPIC: header field topic is missing; it is mandatory",
        "readQueueNums, UPDATE_AND_CREATE_TOPIC: header field readQueueNums is missing; it is mandatory",
        "perm, UPDATE_AND_CREATE_TOPIC: header field perm is missing; it is mandatory"
    })
    void createTopicRequiresMandatoryFields(String missing, String refusal) {
        ExtFields.Builder fields = ExtFields.builder();
        new CreateTopic(TOPIC, "", null)
                .toExt()
                .forEach((name, value) -> fields.put(name, name.equals(missing) ? null : value));

        assertThatThrownBy(() -> CreateTopic.SPEC.decode(Command.request(17, 1, fields.build(), Command.NO_BODY)))
                .isInstanceOf(RequestFailed.class)
                .hasMessage(refusal);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "+a=1,+a=2 | UPDATE_AND_CREATE_TOPIC refused: attributes names [+a] twice",
                "a | UPDATE_AND_CREATE_TOPIC refused: attributes has [a]; write +name=value to set one, -name to"
                        + " remove it, and commas between them"
            })
    void rejectsMalformedAttributeChanges(String attributes, String refusal) {
        ExtFields.Builder fields = ExtFields.builder();
        new CreateTopic(TOPIC, "", null)
                .toExt()
                .forEach((name, value) -> fields.put(name, name.equals("attributes") ? attributes : value));

        assertThatThrownBy(() -> CreateTopic.SPEC.decode(Command.request(17, 1, fields.build(), Command.NO_BODY)))
                .isInstanceOf(RequestFailed.class)
                .hasMessage(refusal);
    }

    @Test
    void groupDeletionOfRelease4CanRemoveOffsets() {
        ExtFields fields = ExtFields.builder()
                .put("groupName", "g")
                .put("removeOffset", true)
                .build();

        assertThat(DeleteGroup.SPEC.decode(Command.request(207, 1, fields, Command.NO_BODY)))
                .isEqualTo(new DeleteGroup("g", true));
    }

    @Test
    void requestWithoutPagingFieldsMeansWholeTable() {
        assertThat(GetAllTopicConfig.SPEC.decode(Command.request(21, 1, ExtFields.EMPTY, Command.NO_BODY)))
                .isEqualTo(new GetAllTopicConfig(TablePage.WHOLE));
        assertThat(GetAllGroupConfig.SPEC
                        .decode(Command.request(201, 1, ExtFields.of("dataVersion", ""), Command.NO_BODY))
                        .page())
                .isEqualTo(TablePage.WHOLE);
    }
}
