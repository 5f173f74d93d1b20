package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.protocol.broker.ConsumerConnections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Consumer groups on one broker.
 *
 * @param online members of the groups that have any
 */
public record GroupState(Set<String> groups, Map<String, ConsumerConnections> online, OffsetTable offsets) {
    /** Reads the selected groups. */
    public static GroupState read(BrokerClient broker, Predicate<String> selected) {
        OffsetTable offsets = broker.offsets();
        Set<String> groups = new TreeSet<>(broker.groups().keySet());
        offsets.entries().keySet().forEach(key -> groups.add(key.group()));
        groups.removeIf(selected.negate());
        return new GroupState(groups, broker.onlineGroups(groups), offsets);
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
