package io.pharos.admin.internal.order;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.route.TopicConfig;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the topics whose order matters, also at Apache RocketMQ, which knows no slots and so moves keys without order. */
public final class OrderedTopics {
    private static final int MAX_NAMES = 100;

    private OrderedTopics() {}

    /** Those that are declared as ordered, or that a group reads in order. */
    public static SortedSet<String> at(BrokerClient broker) {
        Map<String, TopicConfig> topics = broker.topics();
        SortedSet<String> found = new TreeSet<>(KeyMoves.readInOrderAt(broker));
        topics.values().stream().filter(OrderedTopics::isDeclared).forEach(topic -> found.add(topic.name()));
        if (ApacheFeatures.isApache(broker.config())) {
            Map<String, GroupConfig> groups = broker.groups();
            Set<GroupTopic> readers = broker.offsets().entries().keySet();
            Set<String> names = readers.stream().map(GroupTopic::group).collect(Collectors.toSet());
            Map<String, Boolean> ordered = broker.client()
                    .gather(names, group -> asksForOrder(groups.get(group)) || hasOrderlyMember(broker, group))
                    .value();
            readers.stream()
                    .filter(reader -> ordered.getOrDefault(reader.group(), false))
                    .forEach(reader -> found.add(reader.topic()));
        }
        found.removeIf(topic -> !topics.containsKey(topic) || !ResourceNames.isUserTopic(topic, broker.ref()));
        return found;
    }

    /** Whether a topic's own settings say that it is ordered. */
    public static boolean isDeclared(TopicConfig topic) {
        String type = topic.attributes().get("message.type");
        return topic.order() || "FIFO".equals(type) || "LITE".equals(type);
    }

    private static boolean asksForOrder(@Nullable GroupConfig group) {
        return group != null
                && (group.consumeMessageOrderly() || PopMode.of(group).keepsOrder());
    }

    private static boolean hasOrderlyMember(BrokerClient broker, String group) {
        return broker.members(group)
                .map(members -> members.connections().get(0).clientId())
                .map(id -> broker.read(
                        new GetConsumerRunningInfo(group, id, false), GetConsumerRunningInfo::decodeOrderly))
                .orElse(false);
    }

    /** The warning for a broker group whose writes stop or resume without order; empty if no other group has one of its ordered topics. */
    public static Optional<String> warningFor(BrokerClient broker, @Nullable String only) {
        Set<String> topics = at(broker);
        topics.removeIf(topic -> only != null && !only.equals(topic));
        if (!topics.isEmpty()) {
            Set<String> shared = new HashSet<>();
            Survey.of(broker.client(), Scope.ALL, other -> other.topics(topics).keySet())
                    .value()
                    .forEach((other, own) -> shared.addAll(other.name().equals(broker.name()) ? Set.of() : own));
            topics.retainAll(shared);
        }
        return topics.isEmpty()
                ? Optional.empty()
                : Optional.of("the keys of the topics " + Examples.of(topics, MAX_NAMES)
                        + " move without order whenever the writes to "
                        + broker.name()
                        + " stop or resume, so newer messages can overtake older ones; to prevent that, pause"
                        + " their producers until it accepts writes again");
    }
}
