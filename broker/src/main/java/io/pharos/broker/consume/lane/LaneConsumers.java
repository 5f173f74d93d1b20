package io.pharos.broker.consume.lane;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.consume.lane.LaneTable.GroupInTopic;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.consume.pop.PopListener;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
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

    private final ClientsFeature clients;
    private final PopFeature pops;
    private final Offsets offsets;
    private final SqlFilters filters;
    private final Clock clock;

    private final Map<GroupInTopic, Long> readNanos = new ConcurrentHashMap<>();
    private final Map<GroupInTopic, Long> orderedNanos = new ConcurrentHashMap<>();
    private final Set<GroupInTopic> popped = ConcurrentHashMap.newKeySet();

    public LaneConsumers(ClientsFeature clients, PopFeature pops, Offsets offsets, SqlFilters filters, Clock clock) {
        this.clients = clients;
        this.pops = pops;
        this.offsets = offsets;
        this.filters = filters;
        this.clock = clock;
    }

    void read(QueueRead read) {
        GroupInTopic key = new GroupInTopic(requireNonNull(read.group()), read.topic());
        readNanos.put(key, clock.monotonicNanos());
        if (read.ordered()) {
            orderedNanos.put(key, clock.monotonicNanos());
        }
    }

    @Override
    public void popping(String group, String topic, String host) {
        if (LaneSettings.of(pops.settingsOf(group)) != null) {
            popped.add(new GroupInTopic(group, topic));
        }
    }

    void forgetAllBut(Set<String> lanes) {
        long oldest = clock.monotonicNanos() - READ_MEMORY.toNanos();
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
                if (pops.service().hasPops(lane, key.topic())) {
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
                topic -> topic.startsWith(Names.RETRY) || clients.names().topic(topic) == null);
        return topics;
    }

    /** Whether a pop consumer still works on messages or their retries. It does not pop meanwhile, and need not be a member here. */
    boolean isBusy(String group, String topic) {
        PopService service = pops.service();
        return Stream.concat(Stream.of(topic), pops.retryTopics().ofPops(group, topic).stream())
                .anyMatch(read -> service.holdsMessages(group, read)
                        && service.reports()
                                .activeTopics()
                                .getOrDefault(group, Set.of())
                                .contains(read));
    }

    boolean hasPopped(String group, String topic) {
        return pops.hasPopped(group, topic);
    }

    /** Whether a group pops a topic by priority, which a message has only in its own queue. */
    boolean followsPriorities(String group, String topic) {
        GroupConfig settings = pops.settingsOf(group);
        TopicConfig config = clients.names().topic(topic);
        return settings != null
                && config != null
                && Priorities.areFollowed(settings, config)
                && pops.poppedLast(group, topic);
    }

    /** The connected pop consumers of a group that are not members. */
    Stream<GetPopConsumers.Consumer> popConsumers(String group) {
        return pops.consumers().list().stream()
                .filter(consumer -> consumer.group().equals(group));
    }

    /** Whether a consumer is certainly connected. */
    boolean isConnected(String group) {
        return !members(group).isEmpty() || pops.hasConsumers(group);
    }

    /** Whether a consumer may still finish messages. */
    boolean mayFinish(String group, String topic) {
        return isConnected(group) || isBusy(group, topic);
    }

    Collection<Member> members(String group) {
        ConsumerGroup online = clients.registry().group(group);
        return online == null ? List.of() : online.members();
    }

    boolean broadcasts(String group) {
        return members(group).stream().anyMatch(member -> member.membership().isBroadcasting());
    }

    boolean isOrdered(String group, String topic) {
        GroupConfig config = pops.settingsOf(group);
        return (config != null && config.consumeMessageOrderly())
                || orderedNanos.containsKey(new GroupInTopic(group, topic))
                || clients.locks().isAnyHeld(group);
    }

    /** Whether a group is known to receive the retries of a topic. Consumers that poll do not. */
    boolean readsRetries(String group, String topic) {
        List<Member> pulling = members(group).stream()
                .filter(member -> !"CONSUME_POP".equals(member.membership().consumeType()))
                .toList();
        return pulling.isEmpty()
                ? pops.poppedLast(group, topic)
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
            return filters.get(subscription.expression())::matches;
        }
        Set<String> tags = Subscription.toTags(subscription.topic(), subscription.expression(), 0)
                .tags();
        return properties -> tags.isEmpty()
                || tags.contains(requireNonNullElse(MessageProperties.get(properties, MessageProperties.TAGS), ""));
    }

    /** Where a group can resume without skipping a message; empty if it has yet to start in the queue. */
    OptionalLong resumptionOf(GroupQueue queue) {
        OptionalLong stored = offsets.find(queue.group(), queue.topic(), queue.queueId());
        List<Member> members = members(queue.group()).stream()
                .filter(member -> member.subscriptions().isEmpty()
                        || member.subscriptions().containsKey(queue.topic()))
                .toList();
        if (stored.isPresent()
                || (members.isEmpty()
                        && offsets.findPulled(queue.group(), queue.topic(), queue.queueId())
                                        .orElse(0)
                                == 0)) {
            return stored;
        }
        boolean startsAtEnd = !members.isEmpty()
                && members.stream()
                        .allMatch(member -> "CONSUME_FROM_LAST_OFFSET"
                                .equals(member.membership().consumeFromWhere()));
        return OptionalLong.of(
                startsAtEnd
                        ? offsets.positions()
                                .starts()
                                .offset(queue.group(), queue.topic(), queue.queueId())
                                .orElse(0)
                        : 0);
    }
}
