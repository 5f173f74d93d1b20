package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One queue of a group's dead letters, as it was when it was read. So a letter that fails again is not resent in a loop.
 *
 * @param pendingFrom all letters before this offset were resent
 * @param resent the later ones that were resent too
 */
record LetterQueue(BrokerClient broker, String group, int id, QueueRange range, long pendingFrom, Set<Long> resent) {
    /** A group's queues on one broker. */
    static List<LetterQueue> read(BrokerClient broker, String group) {
        String name = Names.DEAD_LETTERS + group;
        TopicConfig topic =
                new TopicRoutes(broker.client()).readableTopics(broker, name).get(name);
        if (topic == null) {
            return List.of();
        }
        if (!Permissions.canRead(topic.permission())) {
            // Older Apache RocketMQ brokers create it so.
            throw AdminException.rejected("topic " + name + " is not readable on " + broker.name()
                    + "; run 'pharos topic update " + name + " --permission rw', and then this command again");
        }
        List<LetterQueue> queues = new ArrayList<>();
        for (QueueRange range : broker.ranges(topic)) {
            int id = queues.size();
            long pendingFrom = resentUpTo(broker, name, id, range);
            Set<Long> resent = broker
                    .client()
                    .find(
                            broker.ref().address(),
                            new GetResentLetters(group, id),
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                            GetResentLetters::decodeOffsets)
                    .orElse(List.of())
                    .stream()
                    .filter(offset -> offset >= pendingFrom)
                    .collect(Collectors.toSet());
            queues.add(new LetterQueue(broker, group, id, range, pendingFrom, resent));
        }
        return queues;
    }

    /** Asks for the one offset, because the table of all offsets needs a right on the cluster. */
    private static long resentUpTo(BrokerClient broker, String topic, int queueId, QueueRange range) {
        Command response = broker.call(
                new QueryConsumerOffset(ResourceNames.RESEND_GROUP, topic, queueId, false),
                ResponseCode.QUERY_NOT_FOUND);
        return response.code() == ResponseCode.SUCCESS
                ? OffsetTable.marker(
                        AdminClient.decode(broker.name(), response.ext(), QueryConsumerOffset.Answer::from)
                                .offset(),
                        range)
                : range.min();
    }

    String topic() {
        return Names.DEAD_LETTERS + group;
    }

    QueueCursor cursor(long start) {
        return new QueueCursor(broker, topic(), id, start, range.max());
    }

    /** Reads the letters from an offset on, one batch at a time. */
    Stream<MessageRecord> from(long start) {
        QueueCursor cursor = cursor(start);
        return Stream.iterate(cursor, QueueCursor::hasNext, same -> same).flatMap(same -> same.next().stream());
    }

    Stream<MessageRecord> pending(LetterFilter filter) {
        return from(pendingFrom).filter(letter -> isPending(letter) && filter.matches(letter));
    }

    boolean isPending(MessageRecord letter) {
        return letter.queueOffset() >= pendingFrom && !resent.contains(letter.queueOffset());
    }

    /** The pending letters that a filter selects; empty if there are none. */
    Optional<Repair.Effect> summary(LetterFilter filter) {
        LongSummaryStatistics offsets =
                pending(filter).mapToLong(MessageRecord::queueOffset).summaryStatistics();
        return offsets.getCount() == 0
                ? Optional.empty()
                : Optional.of(new Repair.Effect(
                        broker.name(), topic(), id, offsets.getMin(), offsets.getMax() + 1, offsets.getCount(), null));
    }

    /** The same letters, of which more may have been resent meanwhile. */
    LetterQueue refreshed() {
        return read(broker, group).stream()
                .filter(now -> now.id == id && now.range.max() >= range.max())
                .findFirst()
                .map(now -> new LetterQueue(broker, group, id, range, now.pendingFrom, now.resent))
                .orElseThrow(() -> AdminException.rejected("the dead letters were deleted since the preview"));
    }
}
