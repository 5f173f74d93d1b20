package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.GetBrokerConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GetEarliestMsgStoretime;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.QueryConsumeTimeSpan;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.QueryCorrectionOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.QueryTopicsByConsumer;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.broker.ViewBrokerStatsData;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import java.util.stream.Stream;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.header.CloneGroupOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetConsumeStatsInBrokerHeader;
import org.apache.rocketmq.remoting.protocol.header.GetConsumeStatsRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetEarliestMsgStoretimeRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetEarliestMsgStoretimeResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMinOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMinOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.GetTopicStatsInfoRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumeTimeSpanRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumerOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryCorrectionOffsetHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryMessageResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryTopicsByConsumerRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ResetOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.UpdateConsumerOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ViewBrokerStatsDataRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ViewMessageRequestHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the offset and queue requests, and their response fields, with Apache RocketMQ's header classes. */
class OffsetRequestsAgreementTest {

    static Stream<Arguments> requests() {
        return Stream.of(
                Arguments.of(new QueryConsumerOffset("g", "t", 3, false), QueryConsumerOffsetRequestHeader.class),
                Arguments.of(new QueryConsumerOffset("g", "t", 3, null), QueryConsumerOffsetRequestHeader.class),
                Arguments.of(new UpdateConsumerOffset("g", "t", 3, 7), UpdateConsumerOffsetRequestHeader.class),
                Arguments.of(new SearchOffsetByTimestamp("t", 3, 5, false, null), SearchOffsetRequestHeader.class),
                Arguments.of(new SearchOffsetByTimestamp("t", 3, 5, true, "l"), SearchOffsetRequestHeader.class),
                Arguments.of(new GetMaxOffset("t", 3, false), GetMaxOffsetRequestHeader.class),
                Arguments.of(new GetMinOffset("t", 3), GetMinOffsetRequestHeader.class),
                Arguments.of(new GetEarliestMsgStoretime("t", 3), GetEarliestMsgStoretimeRequestHeader.class),
                Arguments.of(new GetTopicStatsInfo("t"), GetTopicStatsInfoRequestHeader.class),
                Arguments.of(new GetConsumeStats("g", "t", "a;b"), GetConsumeStatsRequestHeader.class),
                Arguments.of(new InvokeBrokerToResetOffset("g", "t", 2, 9L, -1, true), ResetOffsetRequestHeader.class),
                Arguments.of(
                        new InvokeBrokerToResetOffset("g", "t", -1, null, 5, false), ResetOffsetRequestHeader.class),
                Arguments.of(new QueryConsumeTimeSpan("t", "g"), QueryConsumeTimeSpanRequestHeader.class),
                Arguments.of(new QueryCorrectionOffset("a,b", "g", "t"), QueryCorrectionOffsetHeader.class),
                Arguments.of(new CloneGroupOffset("a", "b", "t", true), CloneGroupOffsetRequestHeader.class),
                Arguments.of(new ViewBrokerStatsData("n", "k"), ViewBrokerStatsDataRequestHeader.class),
                Arguments.of(new GetBrokerConsumeStats(true), GetConsumeStatsInBrokerHeader.class),
                Arguments.of(new QueryTopicsByConsumer("g"), QueryTopicsByConsumerRequestHeader.class),
                Arguments.of(new QueryMessage("t", "k", 5, 1, 2, null, null, false), QueryMessageRequestHeader.class),
                Arguments.of(new QueryMessage("t", "k", 5, 1, 2, "T", "l", false), QueryMessageRequestHeader.class),
                Arguments.of(new ViewMessageById("t", 3), ViewMessageRequestHeader.class));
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

    static Stream<Arguments> responses() {
        return Stream.of(
                Arguments.of(new QueryConsumerOffset.Answer(7).toExt(), QueryConsumerOffsetResponseHeader.class),
                Arguments.of(new SearchOffsetByTimestamp.Answer(7).toExt(), SearchOffsetResponseHeader.class),
                Arguments.of(new GetMaxOffset.Answer(7).toExt(), GetMaxOffsetResponseHeader.class),
                Arguments.of(new GetMinOffset.Answer(7).toExt(), GetMinOffsetResponseHeader.class),
                Arguments.of(new QueryMessage.Answer(7, 8).toExt(), QueryMessageResponseHeader.class),
                Arguments.of(
                        new GetEarliestMsgStoretime.Answer(-1).toExt(), GetEarliestMsgStoretimeResponseHeader.class));
    }

    @ParameterizedTest
    @MethodSource("responses")
    void apacheReadsOurResponses(ExtFields response, Class<? extends CommandCustomHeader> theirs) throws Exception {
        for (SerializeType type : SerializeType.values()) {
            assertThat(Headers.fields(Headers.readByThem(response, theirs, type)))
                    .isEqualTo(Headers.fields(response));
        }
    }
}
