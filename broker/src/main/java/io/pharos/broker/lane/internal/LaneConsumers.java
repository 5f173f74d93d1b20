package io.pharos.broker.lane.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.client.ConsumerGroup;
import io.pharos.broker.client.Member;
import io.pharos.broker.lane.internal.LaneTable.GroupInTopic;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.pop.internal.PopListener;
import io.pharos.broker.pop.internal.PopService;
import io.pharos.broker.queue.internal.QueueRead;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Knows which lanes have running consumers, and how groups consume. Thread-safe. */
public final class LaneConsumers implements PopListener {
    /** Longer than the time between two long polls. */
    private static final Duration READ_MEMORY = Duration.ofSeconds(45);

    private final LaneContext context;
    private final Map<GroupInTopic, Long> readNanos = new ConcurrentHashMap<>();
    private final Map<GroupInTopic, Long> orderedNanos = new ConcurrentHashMap<>();
    private final Set<GroupInTopic> popped = ConcurrentHashMap.newKeySet();

    public LaneConsumers(LaneContext context) {
        this.context = context;
    }

    void read(QueueRead read) {
        GroupInTopic key = new GroupInTopic(requireNonNull(read.group()), read.topic());
        readNanos.put(key, context.nowNanos());
        if (read.ordered()) {
            orderedNanos.put(key, context.nowNanos());
        }
    }

    @Override
    public void popping(String group, String topic, String host) {
        if (!context.queues().baseOf(group).equals(group)) {
            popped.add(new GroupInTopic(group, topic));
        }
    }

    void forgetAllBut(Set<String> lanes) {
        long oldest = context.nowNanos() - READ_MEMORY.toNanos();
        readNanos.values().removeIf(nanos -> nanos - oldest < 0);
        orderedNanos.values().removeIf(nanos -> nanos - oldest < 0);
        popped.removeIf(key -> !lanes.contains(key.group()));
    }

    /** The topics that a lane's consumers read now, or have popped since the last call. */
    Set<String> takeRunningTopics(String lane) {
        Set<String> topics = new TreeSet<>();
        for (GroupInTopic key : List.copyOf(popped)) {
            if (key.group().equals(lane)) {
                topics.add(key.topic());
                popped.remove(key);
                if (context.pops().service().hasPops(lane, key.topic())) {
                    popped.add(key);
                }
            }
        }
        for (Member member : members(lane)) {
            topics.addAll(member.subscriptions().keySet());
            if (member.subscriptions().isEmpty()) {
                // A consumer that is assigned its queues subscribes to nothing.
                readNanos.keySet().stream()
                        .filter(key -> key.group().equals(lane))
                        .forEach(key -> topics.add(key.topic()));
            }
        }
        topics.removeIf(
                topic -> topic.startsWith(Names.RETRY) || context.topics().find(topic) == null);
        return topics;
    }

    /** Whether a pop consumer still works on messages. It does not pop meanwhile, and need not be a member here. */
    boolean isBusy(String group, String topic) {
        PopService pops = context.pops().service();
        return pops.holdsMessages(group, topic)
                && pops.reports().activeTopics().getOrDefault(group, Set.of()).contains(topic);
    }

    /** Whether a consumer is certainly connected. */
    boolean isConnected(String group) {
        return !members(group).isEmpty() || context.pops().hasConsumers(group);
    }

    /** Whether a consumer may still finish messages. */
    boolean mayFinish(String group, String topic) {
        return isConnected(group) || isBusy(group, topic);
    }

    Collection<Member> members(String group) {
        ConsumerGroup online = context.clients().registry().group(group);
        return online == null ? List.of() : online.members();
    }

    boolean broadcasts(String group) {
        return members(group).stream().anyMatch(member -> member.membership().isBroadcasting());
    }

    boolean isOrdered(String group, String topic) {
        GroupConfig config = context.groups().find(group);
        return (config != null && config.consumeMessageOrderly())
                || orderedNanos.containsKey(new GroupInTopic(group, topic))
                || context.clients().locks().isAnyHeld(group);
    }

    /** Whether a group is known to receive the retries of a topic. Consumers that poll do not. */
    boolean readsRetries(String group, String topic) {
        List<Member> pulling = members(group).stream()
                .filter(member -> !"CONSUME_POP".equals(member.membership().consumeType()))
                .toList();
        return pulling.isEmpty()
                ? context.pops().poppedLast(group, topic)
                : pulling.stream()
                        .allMatch(member -> member.subscriptions().containsKey(topic)
                                && member.subscriptions().containsKey(Names.RETRY + group));
    }

    /** The filters of a group's members, on properties. Without a member, everything passes; a pop filters its retries itself. */
    Predicate<String> filterOf(String group, String topic) {
        return members(group).stream()
                .flatMap(member -> Stream.ofNullable(member.subscriptions().get(topic)))
                .map(this::filterOf)
                .reduce(Predicate::or)
                .orElse(properties -> true);
    }

    private Predicate<String> filterOf(Subscription subscription) {
        if (!subscription.isByTags()) {
            return context.filters().get(subscription.expression())::matches;
        }
        Set<String> tags = Subscription.toTags(subscription.topic(), subscription.expression(), 0)
                .tags();
        return properties -> tags.isEmpty()
                || tags.contains(requireNonNullElse(MessageProperties.get(properties, MessageProperties.TAGS), ""));
    }

    /** Where a group can resume without skipping a message; empty if it has yet to start in the queue. */
    OptionalLong resumptionOf(GroupQueue queue) {
        OptionalLong stored = context.offsets().find(queue.group(), queue.topic(), queue.queueId());
        List<Member> members = members(queue.group()).stream()
                .filter(member -> member.subscriptions().isEmpty()
                        || member.subscriptions().containsKey(queue.topic()))
                .toList();
        if (stored.isPresent() || (members.isEmpty() && context.pulledOf(queue) == 0)) {
            return stored;
        }
        boolean startsAtEnd = !members.isEmpty()
                && members.stream()
                        .allMatch(member -> "CONSUME_FROM_LAST_OFFSET"
                                .equals(member.membership().consumeFromWhere()));
        return OptionalLong.of(
                startsAtEnd
                        ? context.offsets()
                                .positions()
                                .starts()
                                .offset(queue.group(), queue.topic(), queue.queueId())
                                .orElse(0)
                        : 0);
    }
}
