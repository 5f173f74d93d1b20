package io.pharos.broker.admin.handler;

import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.LagAges;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds the response to {@link ListGroupLags}. May read from disk. */
record GroupList(Groups groups, ClientsFeature clients, GroupLag lag, LagAges ages, Stalls stalls) {
    /** Knows the groups whose consumers make no progress. */
    @FunctionalInterface
    interface Stalls {
        boolean concern(String group);
    }

    List<ListGroupLags.Group> all() {
        Set<String> names = new HashSet<>(groups.all().keySet());
        names.addAll(lag.groupsWithOffsets());
        Set<String> stuck =
                clients.stuck().found().stream().map(StuckQueues.Stuck::group).collect(Collectors.toSet());
        return names.stream()
                .map(group -> summaryOf(group, stuck.contains(group)))
                .toList();
    }

    private ListGroupLags.Group summaryOf(String group, boolean isStuck) {
        List<ListGroupLags.Topic> topics = new ArrayList<>();
        long ageMillis = -1;
        for (String topic : lag.topicsOf(group)) {
            List<GetGroupLag.Queue> queues = lag.of(group, topic);
            GetGroupLag.State state = GetGroupLag.State.REMOVED;
            long unconsumed = 0;
            for (GetGroupLag.Queue queue : queues) {
                if (queue.state() != GetGroupLag.State.REMOVED) {
                    state = queue.state();
                    unconsumed += queue.unconsumed();
                }
            }
            if (state != GetGroupLag.State.REMOVED) {
                topics.add(new ListGroupLags.Topic(topic, state == GetGroupLag.State.LEFT, unconsumed));
                ageMillis = unconsumed == 0 ? ageMillis : Math.max(ageMillis, ages.oldestMillis(queues));
            }
        }
        ConsumerGroup online = clients.registry().group(group);
        LiteGroup lite = LiteGroup.of(groups.find(group));
        return new ListGroupLags.Group(
                group,
                online == null ? null : membersOf(online),
                isStuck
                        || stalls.concern(group)
                        || (online != null
                                && !clients.registry().findings(online).isEmpty()),
                GroupPause.appliesTo(group, groups::find),
                lite == null ? null : lite.topic(),
                ageMillis,
                topics);
    }

    private static ListGroupLags.Online membersOf(ConsumerGroup group) {
        return new ListGroupLags.Online(
                group.members().stream().map(member -> member.clientId()).toList(),
                List.copyOf(group.subscriptions().keySet()),
                group.members().iterator().next().membership().messageModel());
    }
}
