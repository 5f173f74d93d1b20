package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.protocol.broker.ClientConnection;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Consumer groups on one broker.
 *
 * @param online members of the groups that have any
 * @param liteParents the parent topic of each lite group
 * @param ordered those whose gRPC consumers receive each queue in order
 */
public record GroupsOnBroker(
        Set<String> groups,
        Map<String, ConsumerConnections> online,
        OffsetTable offsets,
        Map<String, String> liteParents,
        Set<String> ordered,
        Set<String> paused) {
    /** Reads the selected groups. */
    public static GroupsOnBroker read(BrokerClient broker, Predicate<String> selected) {
        OffsetTable offsets = broker.offsets();
        Map<String, GroupConfig> configs = broker.groups();
        Set<String> groups = new TreeSet<>(configs.keySet());
        offsets.entries().keySet().forEach(key -> groups.add(key.group()));
        groups.removeIf(selected.negate());
        Map<String, String> liteParents = new HashMap<>();
        groups.forEach(group -> Optional.ofNullable(LiteGroup.of(configs.get(group)))
                .ifPresent(lite -> liteParents.put(group, lite.topic())));
        Set<String> ordered = configs.values().stream()
                .map(config -> LaneInheritance.apply(config, configs::get))
                .filter(GroupConfig::consumeMessageOrderly)
                .map(GroupConfig::name)
                .collect(Collectors.toSet());
        Set<String> paused = groups.stream()
                .filter(group -> GroupPause.appliesTo(group, configs::get))
                .collect(Collectors.toSet());
        return new GroupsOnBroker(groups, broker.onlineGroups(groups), offsets, liteParents, ordered, paused);
    }

    /** What a list shows: no offsets or order, and of members only their ids and topics. Only a group with findings costs a request. */
    static GroupsOnBroker of(BrokerClient broker, List<ListGroupLags.Group> listed) {
        Set<String> groups = new HashSet<>();
        Map<String, ConsumerConnections> online = new HashMap<>();
        Map<String, String> liteParents = new HashMap<>();
        Set<String> paused = new HashSet<>();
        List<String> withFindings = new ArrayList<>();
        for (ListGroupLags.Group group : listed) {
            groups.add(group.name());
            if (group.online() != null && group.hasFindings()) {
                withFindings.add(group.name());
            } else if (group.online() != null) {
                online.put(group.name(), outline(group.online()));
            }
            if (group.liteParent() != null) {
                liteParents.put(group.name(), group.liteParent());
            }
            if (group.paused()) {
                paused.add(group.name());
            }
        }
        online.putAll(broker.onlineGroups(withFindings));
        return new GroupsOnBroker(groups, online, new OffsetTable(Map.of()), liteParents, Set.of(), paused);
    }

    private static ConsumerConnections outline(ListGroupLags.Online members) {
        SortedMap<String, Subscription> subscriptions = new TreeMap<>();
        members.topics().forEach(topic -> subscriptions.put(topic, Subscription.toTags(topic, "*", 0)));
        return new ConsumerConnections(
                members.clientIds().stream()
                        .map(id -> new ClientConnection(id, null, null, 0))
                        .toList(),
                subscriptions,
                null,
                members.messageModel(),
                null,
                List.of());
    }

    /** What the groups consume: the topics in which they have offsets or to which they subscribe. */
    public Set<GroupTopic> subscriptions() {
        Set<GroupTopic> all = new TreeSet<>(offsets.entries().keySet());
        all.removeIf(key -> !groups.contains(key.group()));
        online.forEach((group, members) ->
                members.subscriptions().keySet().forEach(topic -> all.add(new GroupTopic(group, topic))));
        return all;
    }

    /** Whether the group is online and its members keep their own offsets. */
    public boolean isBroadcasting(String group) {
        ConsumerConnections members = online.get(group);
        return members != null && "BROADCASTING".equals(members.messageModel());
    }
}
