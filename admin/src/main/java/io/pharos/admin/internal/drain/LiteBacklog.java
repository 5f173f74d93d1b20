package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.topic.LiteTotals;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the unconsumed messages of a draining broker's lite topics. The parent's consumer offsets do not show them. */
record LiteBacklog(BrokerClient broker, DrainOptions options, Predicate<GroupTopic> hasOffsetsOnPeer) {
    /**
     * Adds the blockers and warnings of a parent, and returns whether it has a lite group.
     *
     * @param stored the number of messages in the parent
     * @param consumers the groups of the parent, from which it removes those that read only lite topics
     */
    boolean find(String topic, long stored, Set<String> consumers, List<Blocker> blockers, List<String> warnings) {
        ListLiteTopics.Listing totals;
        try {
            totals = LiteTotals.read(broker, topic).orElse(null);
            if (totals == null) {
                return false;
            }
            totals.groups().stream()
                    .map(ListLiteTopics.Group::group)
                    .filter(group -> consumers.contains(group) && !readsQueues(group, topic))
                    .forEach(consumers::remove);
        } catch (AdminException failure) {
            blockers.add(Blocker.unchecked("lite topics of " + topic, failure.getMessage()));
            return true;
        }
        for (ListLiteTopics.Group group : totals.allGroups()) {
            String subject = "group " + group.group() + " on " + topic;
            if (group.lag() > 0 && options.ignoredGroups().contains(group.group())) {
                warnings.add("ignored: " + subject + " has unconsumed messages");
            } else if (group.lag() > 0) {
                blockers.add(Blocker.of(
                        Blocker.Kind.LAG,
                        subject,
                        group.lag(),
                        group.lag() + " unconsumed in lite topics; "
                                + (totals.left().contains(group)
                                        ? LiteTotals.remedyForLeft(group.group(), topic)
                                        : remedy(group.group(), topic))
                                + ", or use --ignore-group " + group.group()));
            }
        }
        if (totals.groups().isEmpty()) {
            return false;
        }
        // Only a group that is not bound can receive a message without a name. If there is one, its lag counts them.
        long unnamed = consumers.isEmpty() ? Math.max(0, stored - totals.indexed()) : 0;
        List<String> causes = new ArrayList<>();
        if (totals.unread() > 0) {
            causes.add(totals.unread() + " messages in lite topics that no group reads; subscribe to them");
        }
        if (unnamed > 0) {
            causes.add(unnamed + " messages in no lite topic; consume them with a group that is not bound");
        }
        if (!causes.isEmpty()) {
            blockers.add(Blocker.of(
                    Blocker.Kind.UNCONSUMED,
                    "topic " + topic,
                    totals.unread() + unnamed,
                    String.join(", and ", causes) + ", or use --ignore-topic " + topic));
        }
        return true;
    }

    private boolean readsQueues(String group, String topic) {
        return hasOffsetsOnPeer.test(new GroupTopic(group, topic))
                || broker.lag(group, null).orElse(List.of()).stream()
                        .anyMatch(queue -> queue.topic().equals(topic));
    }

    private String remedy(String group, String topic) {
        return GroupPause.isPaused(broker.groups().get(group))
                ? "the group is paused: " + GroupPauses.remedy(group)
                : "see 'pharos lite list " + topic + "'";
    }
}
