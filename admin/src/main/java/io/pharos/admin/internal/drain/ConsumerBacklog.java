package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.GroupsOnBroker;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the messages on a draining broker that some group has not consumed.
 *
 * <p>Queues that were removed from a topic count only for the groups that have an offset in them.
 */
final class ConsumerBacklog {
    private final BrokerClient broker;
    private final DrainOptions options;
    private final LiteBacklog lite;
    private final PopRetries retries;

    /** An offline group may have offsets only on other brokers. An unreachable one keeps its last entry. */
    private final Map<String, Set<GroupTopic>> subscriptionsByPeer = new HashMap<>();

    private final List<DeadLetters.Count> deadLetters = new ArrayList<>();
    private boolean reportsLag = true;

    ConsumerBacklog(BrokerClient broker, DrainOptions options, PopRetries retries) {
        this.retries = retries;
        this.broker = broker;
        this.options = options;
        lite = new LiteBacklog(
                broker, options, key -> subscriptionsByPeer.values().stream().anyMatch(peer -> peer.contains(key)));
    }

    /**
     * Compares consumer offsets with queue ends.
     *
     * @param queues what must have been consumed, by topic
     * @param warnings receives what stays behind without blocking the drain
     */
    List<Blocker> find(
            Roster members, BrokerSnapshot snapshot, Map<String, List<QueueRange>> queues, List<String> warnings) {
        deadLetters.clear();
        GroupsOnBroker groups = snapshot.groups();
        List<Blocker> blockers = new ArrayList<>(readPeers(members));
        Map<String, Set<String>> groupsByTopic = new HashMap<>();
        Stream.concat(
                        groups.subscriptions().stream(),
                        subscriptionsByPeer.values().stream().flatMap(Set::stream))
                .filter(key -> !ResourceNames.isSystemGroup(key.group()))
                .forEach(key -> groupsByTopic
                        .computeIfAbsent(key.topic(), absent -> new TreeSet<>())
                        .add(key.group()));
        queues.forEach((topic, ranges) -> {
            long stored = lag(ranges, Map.of());
            if (stored == 0 || BrokerSnapshot.isStaging(topic)) {
                return;
            }
            Set<String> consumers = new TreeSet<>(groupsByTopic.getOrDefault(topic, Set.of()));
            if (topic.startsWith(Names.RETRY) && groups.groups().contains(topic.substring(Names.RETRY.length()))) {
                consumers.add(topic.substring(Names.RETRY.length()));
            }
            // A group that the topic keeps its messages for is owed them before its first start.
            Stream.ofNullable(TopicHold.of(snapshot.topics().get(topic)))
                    .flatMap(hold -> hold.groups().stream())
                    .filter(groups.groups()::contains)
                    .forEach(consumers::add);
            // Only the broker knows whether a topic has been a parent.
            boolean hasLiteGroups = ResourceNames.isUserTopic(topic, broker.ref())
                    && snapshot.runtime().isPharos()
                    && !options.ignoredTopics().contains(topic)
                    && lite.find(topic, stored, consumers, blockers, warnings);
            if (options.ignoredTopics().contains(topic)) {
                warnings.add("ignored: topic " + topic);
                return;
            }
            for (String group : consumers) {
                groupLag(snapshot, new GroupTopic(group, topic), ranges)
                        .ifPresent(
                                options.ignoredGroups().contains(group)
                                        ? ignored -> warnings.add(
                                                "ignored: " + ignored.subject() + " has unconsumed messages")
                                        : blockers::add);
            }
            if (topic.startsWith(Names.DEAD_LETTERS)) {
                DeadLetters.Count dead = DeadLetters.count(broker, topic, ranges, groups.offsets());
                if (dead.pending() > 0) {
                    deadLetters.add(dead);
                }
            } else if (!hasLiteGroups && consumers.isEmpty() && !ResourceNames.isSystemTopic(topic, broker.ref())) {
                blockers.add(Blocker.of(
                        Kind.UNCONSUMED,
                        "topic " + topic,
                        stored,
                        stored + " messages and no consumer group; consume them, or use --ignore-topic " + topic));
            }
        });
        return blockers;
    }

    /** The pending dead letters as of the last {@link #find}. A group that reads one leaves it pending. */
    List<DeadLetters.Count> deadLetters() {
        return deadLetters;
    }

    private List<Blocker> readPeers(Roster members) {
        List<BrokerClient> peers = members.brokers().stream()
                .filter(peer -> peer.ref().cluster().equals(broker.ref().cluster())
                        && !peer.name().equals(broker.name()))
                .toList();
        Partial<Map<BrokerClient, OffsetTable>> tables = broker.client().gather(peers, BrokerClient::offsets);
        tables.value()
                .forEach((peer, table) -> subscriptionsByPeer.put(
                        peer.name(), Set.copyOf(table.entries().keySet())));
        return tables.failures().stream()
                .filter(failure -> !subscriptionsByPeer.containsKey(failure.target()))
                .map(failure -> Blocker.unchecked("groups of " + failure.target(), failure.detail()))
                .toList();
    }

    private Optional<Blocker> groupLag(BrokerSnapshot snapshot, GroupTopic key, List<QueueRange> ranges) {
        GroupsOnBroker groups = snapshot.groups();
        Map<Integer, Long> offsets = groups.offsets().entries().getOrDefault(key, Map.of());
        TopicConfig topic = snapshot.topics().get(key.topic());
        List<QueueRange> configured = topic == null
                ? ranges
                : ranges.subList(0, Math.min(ranges.size(), Math.max(topic.readQueues(), topic.writeQueues())));
        // A queue that was removed from the topic counts only for the groups that have consumed from it.
        long hidden = IntStream.range(configured.size(), ranges.size())
                .filter(offsets::containsKey)
                .mapToLong(queueId -> ranges.get(queueId).countFrom(offsets.getOrDefault(queueId, OffsetTable.NONE)))
                .sum();
        String subject = "group " + key.group() + " on " + key.topic();
        ConsumerConnections members = groups.online().get(key.group());
        long lag;
        try {
            lag = members != null && groups.isBroadcasting(key.group())
                    ? broadcastLag(key, members, configured)
                    : reportedLag(key, lag(configured, offsets) + hidden);
        } catch (AdminException failure) {
            return Optional.of(Blocker.unchecked(subject, failure.getMessage()));
        }
        Optional<String> retrying = retries.explain(key, options.handover());
        String hint = "";
        if (groups.paused().contains(key.group())) {
            hint = "; the group is paused: " + GroupPauses.remedy(key.group());
        } else if (hidden > 0) {
            hint = "; " + hidden + " are in removed queues: run 'pharos topic update " + key.topic() + " --broker "
                    + broker.name() + " --read-queues " + ranges.size() + "'";
        } else if (retrying.isPresent()) {
            hint = "; " + retrying.get();
        } else if (key.topic().equals(groups.liteParents().get(key.group()))) {
            hint = " in the parent's queues; consume them, or run 'pharos group forget " + key.group() + " -t "
                    + key.topic() + "' if the group now reads only lite topics";
        } else if (members == null) {
            // Pop consumers send no heartbeats, so a group without members may be running.
            hint = "; the group is offline, or it pops: start it if it is stopped, or use --ignore-group "
                    + key.group();
        } else if (!members.subscriptions().containsKey(key.topic())) {
            hint =
                    "; no member subscribes to the topic: 'pharos group reset' can skip them, and 'pharos group forget' removes its offsets";
        }
        return lag == 0
                ? Optional.empty()
                : Optional.of(Blocker.of(Kind.LAG, subject, lag, lag + " unconsumed" + hint));
    }

    /**
     * The snapshot decides whether a group is finished, because its order of reads misses no message. The number is the broker's,
     * which knows what pop consumers have acknowledged. With lanes, only the broker knows which messages a group is owed at all.
     */
    private long reportedLag(GroupTopic key, long byOffsets) {
        if (byOffsets == 0 || !reportsLag) {
            return byOffsets;
        }
        Optional<List<GetGroupLag.Queue>> reported = broker.lag(key.group(), key.topic());
        reportsLag = reported.isPresent();
        return reported.map(queues -> Math.max(
                        broker.lanes(key.group()).isEmpty() ? 1 : 0,
                        queues.stream()
                                .filter(queue -> queue.state() != GetGroupLag.State.REMOVED)
                                .mapToLong(GetGroupLag.Queue::unconsumed)
                                .sum()))
                .orElse(byOffsets);
    }

    /** The lag of the slowest member. Broadcasting consumers keep their own offsets. */
    private long broadcastLag(GroupTopic key, ConsumerConnections members, List<QueueRange> ranges) {
        Collection<SortedMap<MessageQueue, Long>> reports = broker.read(
                        new CollectConsumerStatus(key.topic(), key.group(), null), CollectConsumerStatus.Answer::decode)
                .offsets()
                .values();
        if (reports.size() < members.connections().size()) {
            throw AdminException.rejected("only " + reports.size() + " of "
                    + members.connections().size() + " broadcasting consumers reported their offsets");
        }
        long max = 0;
        for (Map<MessageQueue, Long> report : reports) {
            Map<Integer, Long> offsets = new HashMap<>();
            report.forEach((queue, offset) -> {
                if (queue.brokerName().equals(broker.name()) && queue.topic().equals(key.topic())) {
                    offsets.put(queue.queueId(), offset);
                }
            });
            max = Math.max(max, lag(ranges, offsets));
        }
        return max;
    }

    private static long lag(List<QueueRange> ranges, Map<Integer, Long> offsets) {
        return IntStream.range(0, ranges.size())
                .mapToLong(queueId -> ranges.get(queueId).countFrom(offsets.getOrDefault(queueId, OffsetTable.NONE)))
                .sum();
    }
}
