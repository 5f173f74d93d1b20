package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The bytes of the bodies about topics, groups and the broker, as Apache RocketMQ 5.5.0 writes and reads them. */
class AdminBodiesTest {
    private static final String VERSION = "{\"dataVersion\":{\"counter\":3,\"stateVersion\":0,\"timestamp\":8}";
    private static final String TOPIC =
            "{\"attributes\":{},\"order\":false,\"perm\":6,\"readQueueNums\":4,\"topicFilterType\":\"SINGLE_TAG\","
                    + "\"topicName\":\"T\",\"topicSysFlag\":0,\"writeQueueNums\":4";
    private static final TopicConfig CONFIG = new TopicConfig("T", 4, 4, 6, 0, false, "SINGLE_TAG", Map.of());

    @Test
    void encodesTopicTableAsFileAndResponse() {
        TopicTable table =
                new TopicTable(new DataVersion(0, 8, 3), new TreeMap<>(Map.of("T", CONFIG)), new TreeMap<>());
        String start = VERSION + ",\"topicConfigTable\":{\"T\":" + TOPIC + "}}";

        assertThat(text(table.encode())).isEqualTo(start + "}");
        assertThat(TopicTable.decode(ByteBuffer.wrap(table.encode()))).isEqualTo(table);
        GetAllTopicConfig.Answer response = new GetAllTopicConfig.Answer(7, table);
        assertThat(response.toExt().toString()).isEqualTo("{totalTopicNum=7}");
        assertThat(text(response.encode()))
                .isEqualTo(start + ",\"mappingDataVersion\":{\"counter\":0,\"stateVersion\":0,\"timestamp\":0},"
                        + "\"topicQueueMappingDetailMap\":{},\"topicQueueMappingInfoMap\":{}}");
    }

    @Test
    void preservesUnknownTopicFields() {
        String file = VERSION + ",\"topicConfigTable\":{\"T\":" + TOPIC + ",\"owner\":{\"a\":[1,null]},\"ttl\":5}}}";

        TopicTable table = TopicTable.decode(bytes(file.replace(",\"owner\":{", " , \"owner\" : { ")));

        assertThat(table.topics()).containsExactly(Map.entry("T", CONFIG));
        assertThat(text(table.encode())).isEqualTo(file);
    }

    @Test
    void rejectsTopicWhoseKeyDiffersFromItsName() {
        assertThatThrownBy(() -> TopicTable.decode(bytes("{\"topicConfigTable\":{\"U\":" + TOPIC + "}}}")))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("topic table refused: topic[U] has topicName[T]; they must agree");
    }

    @Test
    void rejectsMalformedTopicAttributes() {
        assertThatThrownBy(() -> TopicTable.decode(
                        bytes("{\"topicConfigTable\":{\"T\":{\"topicName\":\"T\",\"attributes\":7}}}")))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("topic table refused: an object is expected, found VALUE_NUMBER_INT");
    }

    @Test
    void preservesUnknownGroupFields() {
        String file = VERSION
                + ",\"forbiddenTable\":{\"g\":{\"T\":4}},\"subscriptionGroupTable\":{\"g\":{\"attributes\":{\"a\":\"1\"},"
                + "\"brokerId\":0,\"consumeBroadcastEnable\":true,\"consumeEnable\":false,\"consumeFromMinEnable\":true,"
                + "\"consumeMessageOrderly\":false,\"consumeTimeoutMinute\":15,\"groupName\":\"g\","
                + "\"groupRetryPolicy\":{\"exponentialRetryPolicy\":{\"initial\":1000,\"max\":2000,\"multiplier\":2},"
                + "\"type\":\"EXPONENTIAL\"},\"groupSysFlag\":0,\"notifyConsumerIdsChangedEnable\":true,"
                + "\"retryMaxTimes\":16,\"retryQueueNums\":1,\"subscriptionDataSet\":[{\"expression\":\"*\","
                + "\"expressionType\":\"TAG\",\"topic\":\"t\",\"version\":5}],\"whichBrokerWhenConsumeSlowly\":1}}}";

        GroupTable table = GroupTable.decode(bytes(file));

        assertThat(table.groups().get("g"))
                .isNotNull()
                .extracting(GroupConfig::consumeEnable)
                .isEqualTo(false);
        assertThat(text(table.encode())).isEqualTo(file);
    }

    @Test
    void rejectsNumberOutOfIntRange() {
        assertThatThrownBy(() -> GroupConfig.decode(bytes("{\"groupName\":\"g\",\"retryMaxTimes\":4294967296}")))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("subscription group refused: 4294967296 does not fit into 32 bits");
    }

    @Test
    void encodesConsumerStatus() {
        SortedMap<MessageQueue, Long> queues = new TreeMap<>(Map.of(new MessageQueue("T", "b", 1), 5L));
        String map = "{{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}:5}";

        assertThat(text(new CollectConsumerStatus.Answer(new TreeMap<>(Map.of("c", queues))).encode()))
                .isEqualTo("{\"consumerTable\":{\"c\":" + map + "},\"messageQueueTable\":{}}");
        assertThat(CollectConsumerStatus.Answer.decodeClient(
                        bytes("{\"consumerTable\":{},\"messageQueueTable\":" + map + "}")))
                .isEqualTo(queues);
    }

    @Test
    void encodesConsumeQueueEntries() {
        QueryConsumeQueue.Answer plain = new QueryConsumeQueue.Answer(
                null, null, List.of(new QueryConsumeQueue.Entry(70, 9, -3, false, null)), 8, 2);
        QueryConsumeQueue.Answer full = new QueryConsumeQueue.Answer(
                Subscription.toTags("T", "*", 1),
                "f",
                List.of(new QueryConsumeQueue.Entry(70, 9, -3, true, "n")),
                8,
                2);

        assertThat(text(plain.encode()))
                .isEqualTo(
                        "{\"maxQueueIndex\":8,\"minQueueIndex\":2,\"queueData\":[{\"eval\":false,\"physicOffset\":70,"
                                + "\"physicSize\":9,\"tagsCode\":-3}]}");
        assertThat(text(full.encode()))
                .startsWith(
                        "{\"filterData\":\"f\",\"maxQueueIndex\":8,\"minQueueIndex\":2,\"queueData\":[{\"eval\":true,"
                                + "\"msg\":\"n\",")
                .endsWith("\"tagsCode\":-3}],\"subscriptionData\":{\"classFilterMode\":false,\"codeSet\":[],"
                        + "\"expressionType\":\"TAG\",\"subString\":\"*\",\"subVersion\":1,\"tagsSet\":[],"
                        + "\"topic\":\"T\"}}");
    }

    @Test
    void encodesSmallResponses() {
        assertThat(text(new GroupForbidden.Answer("g", "T", true).encode()))
                .isEqualTo("{\"group\":\"g\",\"readable\":true,\"topic\":\"T\"}");
        assertThat(text(new GetBrokerHaStatus.Answer(7).encode()))
                .isEqualTo("{\"haConnectionInfo\":[],\"inSyncSlaveNums\":0,\"master\":true,"
                        + "\"masterCommitLogMaxOffset\":7}");
        assertThat(new GetAllGroupConfig.Answer(7).toExt().toString()).isEqualTo("{totalGroupNum=7}");
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
