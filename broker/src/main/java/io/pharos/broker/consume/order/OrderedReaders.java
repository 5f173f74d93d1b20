package io.pharos.broker.consume.order;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which topics are read in order, and where their groups are. Thread-safe; may read from disk. */
public record OrderedReaders(
        OrderedQueues queues, Topics topics, Groups groups, Offsets offsets, GroupLag lag, Statistics statistics) {
    /**
     * A group with order that has yet to start may read any topic that is marked as ordered, gets keys, or has messages and no reader.
     * Orderly consumers that are offline are unknown, so a marked topic also counts if slots raise no feature level. Lite topics always have order.
     *
     * @param only the one topic that the caller needs, or null
     */
    Demand demand(@Nullable String only, Predicate<String> getsKeys) {
        Set<String> found = new TreeSet<>(queues.poppedInOrder());
        Map<String, Set<String>> byGroup = groups.all().values().stream()
                .filter(queues::asksForOrder)
                .map(GroupConfig::name)
                .collect(Collectors.toMap(group -> group, lag::topicsOf));
        byGroup.values().forEach(found::addAll);
        boolean hasNewGroup = byGroup.values().stream().anyMatch(Set::isEmpty);
        Set<String> read = hasNewGroup ? readWithoutOrder(byGroup.keySet()) : Set.of();
        Set<String> presumed = new TreeSet<>();
        topics.all().forEach((name, topic) -> {
            boolean isMarked = isMarked(topic);
            if (LiteTopics.isParent(topic)
                    || (isMarked && !queues.table().of(name).isEmpty())) {
                found.add(name);
            } else if (hasNewGroup
                    && !found.contains(name)
                    && (isMarked
                            || getsKeys.test(name)
                            || ((only == null || only.equals(name)) && isUnread(name, read)))) {
                presumed.add(name);
            }
        });
        found.addAll(presumed);
        found.removeIf(name -> name.startsWith(Names.RETRY)
                || name.startsWith(Names.DEAD_LETTERS)
                || topics.isSystem(name)
                || !placesByKey(topics.find(name)));
        return new Demand(found, presumed, byGroup);
    }

    /** Whether a topic's own settings say that it is ordered. */
    static boolean isMarked(@Nullable TopicConfig topic) {
        return topic != null
                && (topic.order()
                        || "FIFO".equals(topic.attributes().get("message.type"))
                        || LiteTopics.isParent(topic));
    }

    /**
     * The topics that need order.
     *
     * @param presumed those that need it only because a group has yet to start
     * @param byGroup the topics of each group that asks for order
     */
    record Demand(Set<String> topics, Set<String> presumed, Map<String, Set<String>> byGroup) {
        /** A report on a single topic also needs the groups that have started in the others. */
        GetSlots.Readers groupsOf(String topic, boolean isSingle) {
            return new GetSlots.Readers(
                    hashesOf(own -> own.isEmpty() && presumed.contains(topic)),
                    hashesOf(own -> isSingle ? !own.isEmpty() : own.contains(topic)));
        }

        private List<Long> hashesOf(Predicate<Set<String>> byTopics) {
            return byGroup.entrySet().stream()
                    .filter(group -> byTopics.test(group.getValue()))
                    .map(group -> GetSlots.Readers.hashOf(group.getKey()))
                    .toList();
        }
    }

    /** The groups that ask for order and have offsets in a topic. */
    List<String> groupsWithOrder(String topic) {
        return offsets.groupsOf(topic).stream()
                .filter(name -> Stream.ofNullable(groups.find(name)).anyMatch(queues::asksForOrder))
                .toList();
    }

    /** The topics that other applications subscribe to or have read. Those that keep their own offsets, such as broadcasting ones, leave no other trace. */
    private Set<String> readWithoutOrder(Set<String> groupsWithOrder) {
        Predicate<String> isOther = group -> !groupsWithOrder.contains(group) && !groups.isSystem(group);
        Set<String> read = new HashSet<>();
        statistics.eachGroup((topic, group, messages, bytes) -> {
            if (group != null && isOther.test(group)) {
                read.add(topic);
            }
        });
        queues.clients().groups().forEach((name, group) -> {
            if (isOther.test(name)) {
                group.members()
                        .forEach(member -> read.addAll(member.subscriptions().keySet()));
            }
        });
        return read;
    }

    private boolean isUnread(String topic, Set<String> read) {
        return !topics.isSystem(topic)
                && !read.contains(topic)
                && offsets.groupsOf(topic).isEmpty()
                && hasHadMessages(topic);
    }

    private boolean hasHadMessages(String name) {
        TopicConfig topic = topics.find(name);
        try {
            for (int id = 0; topic != null && id < topic.writeQueues(); id++) {
                if (queues.maxOffset(name, id) > 0) {
                    return true;
                }
            }
            return false;
        } catch (IOException unreadable) {
            return true;
        }
    }

    private static boolean placesByKey(@Nullable TopicConfig topic) {
        return topic != null && !Priorities.isPriorityTopic(topic);
    }

    boolean deduplicates(String name) {
        TopicConfig topic = topics.find(name);
        return topic != null && Deduplication.windowOf(topic) > 0;
    }

    /** A base group and its lanes, which are one reader. */
    List<String> lanesOf(String group, String topic) {
        LaneSettings lane = LaneSettings.of(groups.find(group));
        String base = lane == null ? group : lane.base();
        Stream<String> lanes = offsets.groupsOf(topic).stream()
                .filter(other -> Stream.ofNullable(LaneSettings.of(groups.find(other)))
                        .anyMatch(own -> own.base().equals(base)));
        return Stream.concat(Stream.of(base), lanes).toList();
    }

    /** Where a group and its {@link #lanesOf lanes} are in each queue. */
    List<Barriers.Position> positionsOf(String group, List<String> lanes, String topic) {
        TreeMap<Integer, List<GetGroupLag.Queue>> rows = lanes.stream()
                .flatMap(reader -> lag.of(reader, topic).stream())
                .collect(Collectors.groupingBy(GetGroupLag.Queue::queueId, TreeMap::new, Collectors.toList()));
        // A group that locks its queues can never finish those that were removed.
        TopicConfig config = topics.find(topic);
        boolean locksQueues = queues.locksQueues(group);
        if (config != null && locksQueues) {
            rows.tailMap(config.readQueues()).replaceAll((id, hidden) -> List.of());
        }
        // Nor can one start in a topic that an operator has closed here.
        if (config != null
                && (config.permission() & (Permission.READ | Permission.WRITE)) == 0
                && lanes.stream().allMatch(reader -> offsets.of(reader, topic).isEmpty())) {
            rows.replaceAll((id, closed) -> List.of());
        }
        boolean mayPoll = !locksQueues && Stream.ofNullable(groups.find(group)).anyMatch(queues::asksForOrder);
        return IntStream.range(0, rows.isEmpty() ? 0 : rows.lastKey() + 1)
                .mapToObj(id -> positionOf(rows.getOrDefault(id, List.of()), mayPoll))
                .toList();
    }

    /** A polling consumer without an offset may keep its own, so what it has pulled counts as finished. */
    private static Barriers.Position positionOf(List<GetGroupLag.Queue> rows, boolean mayPoll) {
        OptionalLong owed = rows.stream()
                .filter(row -> row.unconsumed() > 0 && row.state() != GetGroupLag.State.REMOVED)
                .mapToLong(row -> row.first() + (row.offset() < 0 && mayPoll ? row.inFlight() : 0))
                .min();
        return new Barriers.Position(
                owed.orElse(rows.isEmpty() ? 0 : rows.get(0).max()), owed.isEmpty());
    }
}
