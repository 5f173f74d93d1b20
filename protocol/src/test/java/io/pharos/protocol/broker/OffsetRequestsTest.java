package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Codes, names and fields of the requests about offsets and queues, as Apache RocketMQ's header classes have them. */
class OffsetRequestsTest {

    static Stream<Arguments> requests() {
        return Stream.concat(ofOffsets(), ofQueues());
    }

    private static Stream<Arguments> ofOffsets() {
        return Stream.of(
                of(
                        new QueryConsumerOffset("g", "t", 3, false),
                        14,
                        "QUERY_CONSUMER_OFFSET",
                        "{consumerGroup=g, topic=t, queueId=3, setZeroIfNotFound=false}"),
                of(
                        new QueryConsumerOffset("g", "t", 3, null),
                        14,
                        "QUERY_CONSUMER_OFFSET",
                        "{consumerGroup=g, topic=t, queueId=3}"),
                of(
                        new UpdateConsumerOffset("g", "t", 3, 7),
                        15,
                        "UPDATE_CONSUMER_OFFSET",
                        "{consumerGroup=g, topic=t, queueId=3, commitOffset=7}"),
                of(new GetAllConsumerOffset(), 43, "GET_ALL_CONSUMER_OFFSET", "{}"),
                of(new GetConsumeStats("g", null, "a;b"), 208, "GET_CONSUME_STATS", "{consumerGroup=g, topicList=a;b}"),
                of(
                        new InvokeBrokerToResetOffset("g", "t", -1, null, 5, true),
                        222,
                        "INVOKE_BROKER_TO_RESET_OFFSET",
                        "{group=g, topic=t, queueId=-1, timestamp=5, isForce=true}"),
                of(
                        new InvokeBrokerToResetOffset("g", "t", 2, 9L, -1, false),
                        222,
                        "INVOKE_BROKER_TO_RESET_OFFSET",
                        "{group=g, topic=t, queueId=2, offset=9, timestamp=-1, isForce=false}"),
                of(new QueryConsumeTimeSpan("t", "g"), 303, "QUERY_CONSUME_TIME_SPAN", "{topic=t, group=g}"),
                of(
                        new QueryCorrectionOffset("a,b", "g", "t"),
                        308,
                        "QUERY_CORRECTION_OFFSET",
                        "{filterGroups=a,b, compareGroup=g, topic=t}"),
                of(
                        new CloneGroupOffset("a", "b", "t", true),
                        314,
                        "CLONE_GROUP_OFFSET",
                        "{srcGroup=a, destGroup=b, topic=t, offline=true}"),
                of(new GetBrokerConsumeStats(true), 317, "GET_BROKER_CONSUME_STATS", "{isOrder=true}"),
                of(new QueryTopicsByConsumer("g"), 343, "QUERY_TOPICS_BY_CONSUMER", "{group=g}"));
    }

    private static Stream<Arguments> ofQueues() {
        return Stream.of(
                of(
                        new SearchOffsetByTimestamp("t", 3, 5, true, null),
                        29,
                        "SEARCH_OFFSET_BY_TIMESTAMP",
                        "{topic=t, queueId=3, timestamp=5, boundaryType=LOWER}"),
                of(
                        new SearchOffsetByTimestamp("t", 3, 5, false, "l"),
                        29,
                        "SEARCH_OFFSET_BY_TIMESTAMP",
                        "{topic=t, queueId=3, timestamp=5, boundaryType=UPPER, liteTopic=l}"),
                of(new GetMaxOffset("t", 3, false), 30, "GET_MAX_OFFSET", "{topic=t, queueId=3, committed=false}"),
                of(new GetMinOffset("t", 3), 31, "GET_MIN_OFFSET", "{topic=t, queueId=3}"),
                of(new GetEarliestMsgStoretime("t", 3), 32, "GET_EARLIEST_MSG_STORETIME", "{topic=t, queueId=3}"),
                of(
                        new QueryMessage("t", "k", 5, 1, 2, null, null, false),
                        12,
                        "QUERY_MESSAGE",
                        "{topic=t, key=k, maxNum=5, beginTimestamp=1, endTimestamp=2}"),
                of(
                        new QueryMessage("t", "k", 5, 1, 2, "T", "l", true),
                        12,
                        "QUERY_MESSAGE",
                        "{topic=t, key=k, maxNum=5, beginTimestamp=1, endTimestamp=2, indexType=T, lastKey=l,"
                                + " _UNIQUE_KEY_QUERY=true}"),
                of(new ViewMessageById("t", 3), 33, "VIEW_MESSAGE_BY_ID", "{topic=t, offset=3}"),
                of(new ViewMessageById(null, 3), 33, "VIEW_MESSAGE_BY_ID", "{offset=3}"),
                of(new ViewBrokerStatsData("n", "k"), 315, "VIEW_BROKER_STATS_DATA", "{statsName=n, statsKey=k}"),
                of(new GetTopicStatsInfo("t"), 202, "GET_TOPIC_STATS_INFO", "{topic=t}"));
    }

    private static Arguments of(Request request, int code, String name, String fields) {
        return Arguments.of(request, code, name, fields);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void wireFormatIsPinnedAndRoundTrips(Request request, int code, String name, String fields) {
        RequestSpec<?> spec = request.spec();

        assertThat(spec.code()).isEqualTo(code);
        assertThat(spec.name()).isEqualTo(name);
        assertThat(request.toExt()).hasToString(fields);
        assertThat(BrokerRequests.ALL).contains(spec);
        assertThat((Request) spec.decode(Command.request(code, 1, request.toExt(), request.body())))
                .isEqualTo(request);
    }

    @Test
    void absentFieldsGetApacheRocketMqDefaults() {
        ExtFields queue =
                ExtFields.builder().put("topic", "t").put("queueId", 1).build();

        assertThat(GetMaxOffset.SPEC.decode(frame(30, queue)).committed()).isTrue();
        ExtFields search = ExtFields.builder()
                .put("topic", "t")
                .put("queueId", 1)
                .put("timestamp", 1)
                .put("boundaryType", "other")
                .build();
        assertThat(SearchOffsetByTimestamp.SPEC.decode(frame(29, search)).lower())
                .isTrue();
        ExtFields reset = ExtFields.builder()
                .put("group", "g")
                .put("topic", "t")
                .put("timestamp", -1)
                .build();
        assertThat(InvokeBrokerToResetOffset.SPEC.decode(frame(222, reset)))
                .isEqualTo(new InvokeBrokerToResetOffset("g", "t", -1, null, -1, false));
    }

    static Stream<Arguments> impossible() {
        return Stream.of(
                Arguments.of(QueryConsumerOffset.SPEC, "queueId", "-1", "0 to 2147483647"),
                Arguments.of(UpdateConsumerOffset.SPEC, "commitOffset", "many", "a whole number"),
                Arguments.of(SearchOffsetByTimestamp.SPEC, "timestamp", "", "mandatory"),
                Arguments.of(GetMaxOffset.SPEC, "queueId", "2147483648", "0 to 2147483647"),
                Arguments.of(GetConsumeStats.SPEC, "consumerGroup", " ", "mandatory"),
                Arguments.of(CloneGroupOffset.SPEC, "destGroup", "", "mandatory"));
    }

    @ParameterizedTest
    @MethodSource("impossible")
    void invalidFieldIsRejectedByName(RequestSpec<?> spec, String field, String value, String rule) {
        ExtFields.Builder fields = ExtFields.builder();
        for (String name : List.of(
                "consumerGroup", "group", "topic", "queueId", "commitOffset", "timestamp", "srcGroup", "destGroup")) {
            fields.put(name, name.equals(field) ? value : "1");
        }

        assertThatThrownBy(() -> spec.decode(frame(spec.code(), fields.build())))
                .hasMessageContaining(spec.name() + ": header field " + field)
                .hasMessageContaining(rule);
    }

    private static Command frame(int code, ExtFields fields) {
        return Command.request(code, 1, fields, Command.NO_BODY);
    }
}
