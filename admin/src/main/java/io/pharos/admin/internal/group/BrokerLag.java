package io.pharos.admin.internal.group;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.group.GroupAdmin.QueueLag;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The lag of groups on one broker, as that broker computes it. For Apache RocketMQ, it is derived from the offsets.
 *
 * @param owed by group
 * @param left by group, the queues of the topics that its online members no longer consume
 * @param ageMillis by group, that of its oldest unconsumed message, if the broker reports it
 */
record BrokerLag(Map<String, List<QueueLag>> owed, Map<String, List<QueueLag>> left, Map<String, Long> ageMillis) {
    static BrokerLag read(BrokerClient broker, GroupsOnBroker state) {
        // One request shows whether the broker knows it.
        String first = state.groups().stream().findFirst().orElse(null);
        Optional<Reported> probe = first == null ? Optional.empty() : query(broker, first);
        if (probe.isEmpty()) {
            return new BrokerLag(fromOffsets(broker, state), Map.of(), Map.of());
        }
        BrokerLag lag = new BrokerLag(new HashMap<>(), new HashMap<>(), new HashMap<>());
        broker.client()
                .map(state.groups(), group -> group.equals(first) ? probe : query(broker, group))
                .forEach((group, found) -> found.ifPresent(reported -> {
                    lag.owed.put(group, select(broker, reported.queues, GetGroupLag.State.OWED));
                    lag.left.put(group, select(broker, reported.queues, GetGroupLag.State.LEFT));
                    Optional.ofNullable(reported.ageMillis).ifPresent(age -> lag.ageMillis.put(group, age));
                }));
        return lag;
    }

    /** For a list of groups. Each topic has one entry, with the sum of its queues. */
    static BrokerLag ofTopics(BrokerClient broker, List<ListGroupLags.Group> groups) {
        BrokerLag lag = new BrokerLag(new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (ListGroupLags.Group group : groups) {
            for (ListGroupLags.Topic topic : group.topics()) {
                (topic.left() ? lag.left : lag.owed)
                        .computeIfAbsent(group.name(), absent -> new ArrayList<>())
                        .add(new QueueLag(topic.name(), broker.name(), -1, null, 0, topic.unconsumed()));
            }
            if (group.ageMillis() >= 0) {
                lag.ageMillis.put(group.name(), group.ageMillis());
            }
        }
        return lag;
    }

    private record Reported(
            List<GetGroupLag.Queue> queues, @Nullable Long ageMillis) {}

    private static Optional<Reported> query(BrokerClient broker, String group) {
        return Optional.of(broker.call(new GetGroupLag(group, null), ResponseCode.REQUEST_CODE_NOT_SUPPORTED))
                .filter(response -> response.code() == ResponseCode.SUCCESS)
                .map(response -> AdminClient.decode(
                        broker.ref().address(),
                        response,
                        same -> new Reported(
                                GetGroupLag.decodeQueues(response.body()), GetGroupLag.ageMillis(response.ext()))));
    }

    private static List<QueueLag> select(BrokerClient broker, List<GetGroupLag.Queue> queues, GetGroupLag.State state) {
        return queues.stream()
                .filter(queue -> queue.state() == state)
                .map(queue -> new QueueLag(
                        queue.topic(),
                        broker.name(),
                        queue.queueId(),
                        queue.offset() < 0 ? null : queue.offset(),
                        queue.max(),
                        queue.unconsumed()))
                .toList();
    }

    private static Map<String, List<QueueLag>> fromOffsets(BrokerClient broker, GroupsOnBroker state) {
        AdminClient client = broker.client();
        Set<GroupTopic> subscriptions = state.subscriptions();
        Map<String, TopicConfig> topics =
                broker.topics(subscriptions.stream().map(GroupTopic::topic).collect(Collectors.toSet()));
        Map<String, List<QueueRange>> ranges =
                client.map(topics.keySet(), topic -> broker.ranges(requireNonNull(topics.get(topic))));
        Map<String, List<QueueLag>> queuesByGroup = new HashMap<>();
        for (GroupTopic key : subscriptions) {
            List<QueueRange> queues = ranges.getOrDefault(key.topic(), List.of());
            for (int queueId = 0; queueId < queues.size(); queueId++) {
                long offset = state.offsets().get(key.group(), key.topic(), queueId);
                QueueRange range = queues.get(queueId);
                queuesByGroup
                        .computeIfAbsent(key.group(), absent -> new ArrayList<>())
                        .add(new QueueLag(
                                key.topic(),
                                broker.name(),
                                queueId,
                                offset < 0 ? null : offset,
                                range.max(),
                                range.countFrom(offset)));
            }
        }
        return client.map(
                queuesByGroup.keySet(),
                group -> withoutAcknowledged(broker, group, requireNonNull(queuesByGroup.get(group))));
    }

    /** Pop consumers acknowledge messages after their consumer offset. Only the broker knows how many. */
    private static List<QueueLag> withoutAcknowledged(BrokerClient broker, String group, List<QueueLag> queues) {
        String topics = queues.stream()
                .filter(queue -> queue.offset() != null && queue.lag() > 1)
                .map(QueueLag::topic)
                .distinct()
                .collect(Collectors.joining(";"));
        if (topics.isEmpty()) {
            return queues;
        }
        Map<MessageQueue, ConsumeStats.Progress> reported;
        try {
            reported = broker.read(new GetConsumeStats(group, null, topics), ConsumeStats::decode)
                    .queues();
        } catch (AdminException failure) {
            // The offsets still give an upper bound.
            return queues;
        }
        return queues.stream()
                .map(queue -> {
                    ConsumeStats.Progress progress =
                            reported.get(new MessageQueue(queue.topic(), queue.broker(), queue.queueId()));
                    long lag = progress == null
                            ? queue.lag()
                            : Math.min(queue.lag(), Math.max(0, progress.brokerOffset() - progress.consumerOffset()));
                    return new QueueLag(
                            queue.topic(), queue.broker(), queue.queueId(), queue.offset(), queue.maxOffset(), lag);
                })
                .toList();
    }
}
