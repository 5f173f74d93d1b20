package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.DataVersion;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/** Offset bodies survive a round trip with any names, and any input is either decoded or rejected. */
@Tag(Tags.SCALED)
class OffsetBodyProperties {
    private static final List<Function<ByteBuffer, Object>> DECODERS = List.of(
            ResetOffsets::decode,
            ConsumeStats::decode,
            TopicStats::decode,
            BrokerConsumeStats::decode,
            ConsumeTimeSpans::decode,
            ConsumerOffsets::decode);

    @Property(tries = 300)
    void resetOffsetsRoundTrip(@ForAll("queues") List<MessageQueue> queues, @ForAll long offset) {
        SortedMap<MessageQueue, Long> map = new TreeMap<>();
        queues.forEach(queue -> map.put(queue, offset));
        ResetOffsets body = new ResetOffsets(map);

        assertThat(ResetOffsets.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Property(tries = 300)
    void consumeStatsRoundTrip(
            @ForAll("queues") List<MessageQueue> queues,
            @ForAll("names") String group,
            @ForAll long offset,
            @ForAll("rates") double tps) {
        SortedMap<MessageQueue, ConsumeStats.Progress> map = new TreeMap<>();
        queues.forEach(queue -> map.put(queue, new ConsumeStats.Progress(offset, queue.queueId(), 3, -1)));
        ConsumeStats stats = new ConsumeStats(map, tps);
        SortedMap<String, List<ConsumeStats>> groups = new TreeMap<>();
        groups.put(group, List.of(stats, stats));
        BrokerConsumeStats all = new BrokerConsumeStats(groups, null, offset, 0);

        assertThat(BrokerConsumeStats.decode(ByteBuffer.wrap(all.encode()))).isEqualTo(all);
    }

    @Property(tries = 300)
    void consumerOffsetsRoundTrip(
            @ForAll("tables") SortedMap<String, SortedMap<Integer, Long>> table, @ForAll long counter) {
        ConsumerOffsets body = new ConsumerOffsets(new DataVersion(1, 2, counter), table, table);

        assertThat(ConsumerOffsets.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Property(tries = 1000)
    void anyTextIsDecodedOrRejected(@ForAll("almostBodies") String text) {
        for (Function<ByteBuffer, Object> decoder : DECODERS) {
            try {
                assertThat(decoder.apply(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))))
                        .isNotNull();
            } catch (RequestFailed refused) {
                assertThat(refused.remark()).contains("refused: ");
            }
        }
    }

    @Provide
    Arbitrary<List<MessageQueue>> queues() {
        return Combinators.combine(names(), names(), Arbitraries.integers().greaterOrEqual(0))
                .as(MessageQueue::new)
                .list()
                .ofMaxSize(5);
    }

    @Provide
    Arbitrary<String> names() {
        return Arbitraries.oneOf(
                Arbitraries.strings().excludeChars(surrogates()).ofMaxLength(12),
                Arbitraries.strings().withChars("{}[]\",:\\ @%\n0").ofMaxLength(12),
                Arbitraries.of("T@G", "%RETRY%g@g", "a@b@c", "\ud83d\ude00"));
    }

    private static char[] surrogates() {
        char[] chars = new char[Character.MAX_SURROGATE - Character.MIN_SURROGATE + 1];
        for (int i = 0; i < chars.length; i++) {
            chars[i] = (char) (Character.MIN_SURROGATE + i);
        }
        return chars;
    }

    @Provide
    Arbitrary<Double> rates() {
        return Arbitraries.doubles().greaterOrEqual(0);
    }

    @Provide
    Arbitrary<SortedMap<String, SortedMap<Integer, Long>>> tables() {
        Arbitrary<SortedMap<Integer, Long>> queues = Arbitraries.maps(Arbitraries.integers(), Arbitraries.longs())
                .ofMaxSize(4)
                .map(TreeMap::new);
        return Arbitraries.maps(names(), queues).ofMaxSize(5).map(TreeMap::new);
    }

    @Provide
    Arbitrary<String> almostBodies() {
        return Arbitraries.of(
                        "{",
                        "}",
                        "[",
                        "]",
                        ":",
                        ",",
                        "\"offsetTable\"",
                        "\"consumeStatsList\"",
                        "\"consumeTimeSpanSet\"",
                        "\"messageQueue\"",
                        "{\"topic\":\"T\",\"brokerName\":\"b\"}",
                        "0",
                        "\"\\",
                        " ")
                .list()
                .ofMaxSize(14)
                .map(parts -> String.join("", parts));
    }
}
