package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.BrokerConsumeStats;
import io.pharos.protocol.broker.BrokerStats;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.ConsumeTimeSpans;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.broker.CorrectionOffsets;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.ResetOffsets;
import io.pharos.protocol.broker.TopicStats;
import io.pharos.protocol.route.DataVersion;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.DoubleRange;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.BrokerStatsData;
import org.apache.rocketmq.remoting.protocol.body.ConsumeStatsList;
import org.apache.rocketmq.remoting.protocol.body.ConsumerOffsetSerializeWrapper;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeTimeSpanBody;
import org.apache.rocketmq.remoting.protocol.body.QueryCorrectionOffsetBody;
import org.apache.rocketmq.remoting.protocol.body.ResetOffsetBody;

/** Apache RocketMQ decodes our offset and queue bodies, and encodes them back to what we wrote. */
@Tag(Tags.SCALED)
class OffsetBodiesAgreementTest {

    @Property(tries = 150)
    void resets(@ForAll("queues") SortedMap<MessageQueue, Long> queues) {
        ResetOffsets ours = new ResetOffsets(queues);

        ResetOffsetBody theirs = RemotingSerializable.decode(ours.encode(), ResetOffsetBody.class);

        assertThat(theirs.getOffsetTable()).hasSameSizeAs(queues);
        assertThat(ResetOffsets.decode(ByteBuffer.wrap(theirs.encode()))).isEqualTo(ours);
    }

    @Property(tries = 150)
    void progress(@ForAll("queues") SortedMap<MessageQueue, Long> queues, @ForAll("names") String group) {
        SortedMap<MessageQueue, ConsumeStats.Progress> map = new TreeMap<>();
        queues.forEach((queue, offset) -> map.put(queue, new ConsumeStats.Progress(offset, 1, 2, 3)));
        ConsumeStats ours = new ConsumeStats(map, 0.25);
        BrokerConsumeStats all =
                new BrokerConsumeStats(new TreeMap<>(Map.of(group, List.of(ours, ours))), "1.2.3.4:5", 6, 7);

        var theirs = RemotingSerializable.decode(
                ours.encode(), org.apache.rocketmq.remoting.protocol.admin.ConsumeStats.class);
        ConsumeStatsList theirList = RemotingSerializable.decode(all.encode(), ConsumeStatsList.class);

        assertThat(theirs.getOffsetTable()).hasSameSizeAs(queues);
        assertThat(ConsumeStats.decode(ByteBuffer.wrap(theirs.encode()))).isEqualTo(ours);
        assertThat(BrokerConsumeStats.decode(ByteBuffer.wrap(theirList.encode())))
                .isEqualTo(all);
    }

    @Property(tries = 150)
    void endsOfQueues(@ForAll("queues") SortedMap<MessageQueue, Long> queues) {
        SortedMap<MessageQueue, TopicStats.Ends> map = new TreeMap<>();
        queues.forEach((queue, offset) -> map.put(queue, new TopicStats.Ends(1, offset, -1)));
        TopicStats ours = new TopicStats(map, 1234567.5);

        TopicStatsTable theirs = RemotingSerializable.decode(ours.encode(), TopicStatsTable.class);

        assertThat(theirs.getOffsetTable()).hasSameSizeAs(queues);
        assertThat(TopicStats.decode(ByteBuffer.wrap(theirs.encode()))).isEqualTo(ours);
    }

    @Property(tries = 150)
    void timeSpans(@ForAll("queues") SortedMap<MessageQueue, Long> queues) {
        ConsumeTimeSpans ours = new ConsumeTimeSpans(queues.keySet().stream()
                .map(queue -> new ConsumeTimeSpans.Span(queue, -1, 2, 3, 4))
                .toList());

        QueryConsumeTimeSpanBody theirs = RemotingSerializable.decode(ours.encode(), QueryConsumeTimeSpanBody.class);

        assertThat(ConsumeTimeSpans.decode(ByteBuffer.wrap(theirs.encode()))).isEqualTo(ours);
    }

    @Property(tries = 150)
    void corrections(@ForAll("offsets") SortedMap<Integer, Long> offsets) {
        CorrectionOffsets ours = new CorrectionOffsets(offsets);

        QueryCorrectionOffsetBody theirs = RemotingSerializable.decode(ours.encode(), QueryCorrectionOffsetBody.class);

        assertThat(theirs.getCorrectionOffsets()).isEqualTo(offsets);
    }

    @Property(tries = 150)
    void counts(@ForAll long sum, @ForAll @DoubleRange(min = 0, max = 1e9) double rate) {
        BrokerStats.Item item = new BrokerStats.Item(sum, rate, rate / 2);
        BrokerStats ours = new BrokerStats(item, BrokerStats.Item.NOTHING, item);

        BrokerStatsData theirs = RemotingSerializable.decode(ours.encode(), BrokerStatsData.class);

        assertThat(theirs.getStatsMinute().getTps()).isEqualTo(rate);
        assertThat(theirs.encode()).isEqualTo(ours.encode());
    }

    @Property(tries = 150)
    void allOffsets(@ForAll("offsets") SortedMap<Integer, Long> offsets, @ForAll("names") String key) {
        SortedMap<String, SortedMap<Integer, Long>> table = new TreeMap<>(Map.of(key, offsets));
        ConsumerOffsets ours = new ConsumerOffsets(new DataVersion(1, 2, 3), table, new TreeMap<>());
        ConsumerOffsets withResets = new ConsumerOffsets(new DataVersion(1, 2, 3), table, table);

        var theirs = RemotingSerializable.decode(ours.encode(), ConsumerOffsetSerializeWrapper.class);
        var theirsOfAll = RemotingSerializable.decode(withResets.encode(), ConsumerOffsetSerializeWrapper.class);

        assertThat(theirs.getOffsetTable().get(key)).isEqualTo(offsets);
        assertThat(theirsOfAll.getOffsetTable().get(key)).isEqualTo(offsets);
        assertThat(ConsumerOffsets.decode(ByteBuffer.wrap(theirs.encode()))).isEqualTo(ours);
    }

    @Provide
    Arbitrary<SortedMap<MessageQueue, Long>> queues() {
        Arbitrary<MessageQueue> queue = Combinators.combine(
                        names(), names(), Arbitraries.integers().greaterOrEqual(0))
                .as(MessageQueue::new);
        return Arbitraries.maps(queue, Arbitraries.longs()).ofMaxSize(5).map(TreeMap::new);
    }

    @Provide
    Arbitrary<SortedMap<Integer, Long>> offsets() {
        return Arbitraries.maps(Arbitraries.integers().greaterOrEqual(0), Arbitraries.longs())
                .ofMinSize(1)
                .ofMaxSize(5)
                .map(TreeMap::new);
    }

    @Provide
    Arbitrary<String> names() {
        return Texts.names();
    }
}
