package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.DataVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The bytes of the bodies about offsets, as Apache RocketMQ 5.5.0 writes them. */
class OffsetBodiesTest {
    private static final MessageQueue QUEUE = new MessageQueue("T\u00e9\"/<", "b", 1);
    private static final String KEY = "{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\u00e9\\\"/<\"}";

    @Test
    void queueKeysAreWrittenAsObjects() {
        ResetOffsets body = new ResetOffsets(
                new TreeMap<>(Map.of(QUEUE, Long.MAX_VALUE, new MessageQueue("T\u00e9\"/<", "b", 0), 7L)));

        assertThat(text(body.encode()))
                .isEqualTo("{\"offsetTable\":{{\"brokerName\":\"b\",\"queueId\":0,\"topic\":\"T\u00e9\\\"/<\"}:7," + KEY
                        + ":9223372036854775807}}");
        assertThat(ResetOffsets.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Test
    void encodesEmptyMaps() {
        assertThat(text(new ResetOffsets(new TreeMap<>()).encode())).isEqualTo("{\"offsetTable\":{}}");
        assertThat(text(new CorrectionOffsets(new TreeMap<>()).encode())).isEqualTo("{\"correctionOffsets\":{}}");
    }

    @Test
    void encodesConsumeStats() {
        ConsumeStats body =
                new ConsumeStats(new TreeMap<>(Map.of(QUEUE, new ConsumeStats.Progress(5, 2, 4, 9))), 1.0E-5);

        assertThat(text(body.encode()))
                .isEqualTo("{\"consumeTps\":1.0E-5,\"offsetTable\":{" + KEY
                        + ":{\"brokerOffset\":5,\"consumerOffset\":2,\"lastTimestamp\":9,\"pullOffset\":4}}}");
        assertThat(ConsumeStats.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
        assertThat(body.lag()).isEqualTo(3);
        assertThat(body.inFlight()).isEqualTo(2);
    }

    @Test
    void encodesBrokerConsumeStats() {
        ConsumeStats stats = new ConsumeStats(new TreeMap<>(Map.of(QUEUE, new ConsumeStats.Progress(5, 2, 4, 9))), 0.0);
        BrokerConsumeStats body = new BrokerConsumeStats(
                new TreeMap<>(Map.of("g", List.of(stats, stats), "h", List.of())), "1.2.3.4:1", 6, 4);

        assertThat(text(body.encode()))
                .isEqualTo("{\"brokerAddr\":\"1.2.3.4:1\",\"consumeStatsList\":[{\"g\":[" + text(stats.encode()) + ","
                        + text(stats.encode()) + "]},{\"h\":[]}],\"totalDiff\":6,\"totalInflightDiff\":4}");
        assertThat(BrokerConsumeStats.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Test
    void encodesTopicStats() {
        TopicStats body = new TopicStats(new TreeMap<>(Map.of(QUEUE, new TopicStats.Ends(1, 2, 3))), 0.5);

        assertThat(text(body.encode()))
                .isEqualTo("{\"offsetTable\":{" + KEY
                        + ":{\"lastUpdateTimestamp\":3,\"maxOffset\":2,\"minOffset\":1}},\"topicPutTps\":0.5}");
        assertThat(TopicStats.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Test
    void encodesConsumeTimeSpans() {
        ConsumeTimeSpans body = new ConsumeTimeSpans(List.of(new ConsumeTimeSpans.Span(QUEUE, -1, 2, 3, 4)));

        assertThat(text(body.encode()))
                .isEqualTo("{\"consumeTimeSpanSet\":[{\"consumeTimeStamp\":3,\"delayTime\":4,\"maxTimeStamp\":2,"
                        + "\"messageQueue\":" + KEY + ",\"minTimeStamp\":-1}]}");
        assertThat(ConsumeTimeSpans.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Test
    void encodesBrokerStats() {
        BrokerStats body = new BrokerStats(
                new BrokerStats.Item(1, 2.5, 3), new BrokerStats.Item(4, 5, 6), new BrokerStats.Item(7, 8, 9));

        assertThat(text(body.encode()))
                .isEqualTo("{\"statsDay\":{\"avgpt\":9.0,\"sum\":7,\"tps\":8.0},"
                        + "\"statsHour\":{\"avgpt\":6.0,\"sum\":4,\"tps\":5.0},"
                        + "\"statsMinute\":{\"avgpt\":3.0,\"sum\":1,\"tps\":2.5}}");
    }

    @Test
    void numericKeysAreWrittenUnquoted() {
        CorrectionOffsets body = new CorrectionOffsets(new TreeMap<>(Map.of(0, 12L, 1, 9L)));

        assertThat(text(body.encode())).isEqualTo("{\"correctionOffsets\":{0:12,1:9}}");
    }

    @Test
    void consumerOffsetsUseApacheFormatWithQuotedResetKeys() {
        ConsumerOffsets plain = new ConsumerOffsets(
                new DataVersion(0, 8, 3), new TreeMap<>(Map.of("T@G", new TreeMap<>(Map.of(0, 12L)))), new TreeMap<>());
        ConsumerOffsets body = new ConsumerOffsets(
                plain.dataVersion(), plain.offsets(), new TreeMap<>(Map.of("T@G", new TreeMap<>(Map.of(0, 5L)))));
        String start =
                "{\"dataVersion\":{\"counter\":3,\"stateVersion\":0,\"timestamp\":8},\"offsetTable\":{\"T@G\":{0:12}}";

        assertThat(text(plain.encode())).isEqualTo(start + "}");
        assertThat(text(body.encode())).isEqualTo(start + ",\"resetOffsetTable\":{\"T@G\":{\"0\":5}}}");
        assertThat(ConsumerOffsets.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
        assertThat(ConsumerOffsets.decode(
                                bytes("{\"offsetTable\":{\"T@G\":{\"0\":12}},\"pullOffsetTable\":{\"x\":{1:2}}}"))
                        .offsets())
                .isEqualTo(plain.offsets());
    }

    @Test
    void rejectsMalformedBodiesByName() {
        assertThatThrownBy(() -> ConsumerOffsets.decode(bytes("{\"offsetTable\":{\"T@G\":{\"zero\":12}}}")))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("consumer offsets refused: [zero]");
        assertThatThrownBy(() -> ConsumerOffsets.decode(bytes("{\"offsetTable\":{\"T@G\":{0:1")))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("consumer offsets refused");
        assertThatThrownBy(() -> ConsumerOffsets.decode(bytes("")))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("consumer offsets refused");
        assertThatThrownBy(() -> ResetOffsets.decode(bytes("{\"offsetTable\":{{\"topic\":\"T\"}:1}}")))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("it must have topic and brokerName");
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(byte[] body) {
        return new String(body, StandardCharsets.UTF_8);
    }
}
