package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.GroupAdmin.Group;
import io.pharos.admin.internal.group.GroupAdmin.QueueLag;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetQueueHolders;
import io.pharos.protocol.internal.group.GetQueueHolders.Held;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds to a group's queues the age of the oldest unconsumed message, their holders, and why a queue is stuck. */
public final class QueueAges {
    /** Each age costs one pull, so only the queues with the most lag get one. */
    private static final int MAX_PULLS = 256;

    private QueueAges() {}

    /**
     * A group's position in a queue.
     *
     * @param ageMillis by the clock of this host; null without lag, or if the message could not be read
     * @param stuck the broker's finding about this queue; null if it has none
     * @param readBy {@code pull} or {@code pop}; null if no consumer holds the queue, or the broker does not say
     * @param holders the client ids or addresses of some of the consumers that hold it
     */
    public record Queue(
            String topic,
            String broker,
            int queueId,
            @Nullable Long offset,
            long maxOffset,
            long lag,
            @Nullable Long ageMillis,
            @Nullable String stuck,
            @Nullable String readBy,
            List<String> holders) {}

    /** A {@link Group} whose queues have ages. */
    public record AgedGroup(
            String name,
            boolean broadcasting,
            @Nullable Long lag,
            List<GroupMembers.Member> members,
            Map<String, String> subscriptions,
            List<Queue> queues,
            Map<String, String> attributes,
            List<GroupKeys.Key> blockedKeys,
            @Nullable Integer broadcastInstances,
            List<String> findings,
            List<LeftTopic> leftTopics,
            boolean ordered,
            boolean paused,
            List<GetLanes.Row> lanes,
            List<String> pausedLanes,
            GroupRetries.Policy retryPolicy,
            List<GroupRetries.Failing> failing,
            List<String> notes) {}

    public static Partial<AgedGroup> describe(AdminClient client, Scope scope, String name) {
        Partial<Group> found = new GroupAdmin(client).describe(scope, name);
        Partial<GroupKeys> keys = GroupKeys.read(client, scope, found.value());
        List<GetLanes.Row> lanes = new LaneAdmin(client).describe(scope, name).value();
        Partial<GroupRetries> retries =
                GroupRetries.read(client, scope, name, keys.value().keys());
        List<Outcome> further = keys.failures().isEmpty() ? retries.failures() : keys.failures();
        return found.plus(found.failures().isEmpty() ? further : List.of())
                .map(group -> new AgedGroup(
                        group.name(),
                        group.broadcasting(),
                        group.lag(),
                        group.members(),
                        group.subscriptions(),
                        queues(client, group),
                        keys.value().attributes(),
                        keys.value().keys(),
                        keys.value().instances(),
                        Stream.concat(group.findings().stream(), keys.value().findings().stream())
                                .toList(),
                        group.leftTopics(),
                        group.ordered(),
                        group.paused(),
                        lanes,
                        lanes.isEmpty() ? List.of() : paused(client, scope, lanes),
                        retries.value().policy(),
                        retries.value().failing(),
                        keys.value().notes()));
    }

    private static List<String> paused(AdminClient client, Scope scope, List<GetLanes.Row> lanes) {
        Collection<Map<String, GroupConfig>> tables =
                Survey.of(client, scope, BrokerClient::groups).value().values();
        return lanes.stream()
                .skip(1)
                .map(GetLanes.Row::group)
                .filter(lane -> tables.stream().anyMatch(groups -> GroupPause.appliesTo(lane, groups::get)))
                .toList();
    }

    private static List<Queue> queues(AdminClient client, Group group) {
        Map<String, BrokerClient> brokers = Survey.of(client, Scope.ALL, BrokerClient::ref).value().keySet().stream()
                .collect(Collectors.toMap(BrokerClient::name, broker -> broker));
        List<QueueLag> lagging = group.queues().stream()
                .filter(queue -> queue.lag() > 0)
                .sorted(Comparator.comparingLong(QueueLag::lag).reversed())
                .limit(MAX_PULLS)
                .toList();
        Map<QueueLag, Optional<Long>> ages = client.gather(
                        lagging,
                        queue ->
                                Optional.ofNullable(brokers.get(queue.broker())).flatMap(broker -> age(broker, queue)))
                .value();
        Map<List<?>, Held> held = holders(client, group, brokers);
        return group.queues().stream()
                .map(queue -> {
                    Held holder = held.get(List.of(queue.broker(), queue.topic(), queue.queueId()));
                    return new Queue(
                            queue.topic(),
                            queue.broker(),
                            queue.queueId(),
                            queue.offset(),
                            queue.maxOffset(),
                            queue.lag(),
                            ages.getOrDefault(queue, Optional.empty()).orElse(null),
                            finding(group, queue),
                            holder == null ? null : holder.byPop() ? "pop" : "pull",
                            holder == null ? List.of() : holder.consumers());
                })
                .toList();
    }

    /** By broker, topic and queue id. */
    private static Map<List<?>, Held> holders(AdminClient client, Group group, Map<String, BrokerClient> brokers) {
        List<BrokerClient> used = group.queues().stream()
                .map(QueueLag::broker)
                .distinct()
                .flatMap(name -> Stream.ofNullable(brokers.get(name)))
                .toList();
        Map<List<?>, Held> held = new HashMap<>();
        client.gather(
                        used,
                        broker -> client.find(
                                        broker.ref().address(),
                                        new GetQueueHolders(group.name()),
                                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                        GetQueueHolders::decodeHeld)
                                .orElse(List.of()))
                .value()
                .forEach((broker, queues) -> queues.forEach(
                        queue -> held.put(List.of(broker.name(), queue.topic(), queue.queueId()), queue)));
        return held;
    }

    private static Optional<Long> age(BrokerClient broker, QueueLag queue) {
        long byLag = queue.maxOffset() - queue.lag();
        Long offset = queue.offset();
        // The offset is lower if pop consumers have acknowledged later messages, or if retention has deleted its
        // message.
        return (offset != null && offset < byLag ? ageAt(broker, queue, offset) : Optional.<Long>empty())
                .or(() -> ageAt(broker, queue, byLag));
    }

    private static Optional<Long> ageAt(BrokerClient broker, QueueLag queue, long oldest) {
        return new QueueCursor(broker, queue.topic(), queue.queueId(), oldest, oldest + 1)
                .next().stream()
                        .findFirst()
                        .map(record -> Math.max(0, broker.client().clock().wallMillis() - record.storeMillis()));
    }

    private static @Nullable String finding(Group group, QueueLag queue) {
        String prefix = queue.broker() + ": " + GroupFinding.prefix(queue.topic(), queue.queueId());
        return group.findings().stream()
                .filter(finding -> finding.startsWith(prefix))
                .map(finding -> finding.substring(prefix.length()))
                .findFirst()
                .orElse(null);
    }
}
