package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import java.util.List;
import java.util.Set;

/** Finds the unconsumed messages of a draining broker's lite topics. The parent's consumer offsets do not show them. */
record LiteBacklog(BrokerClient broker, DrainOptions options) {
    /**
     * Adds the blockers and warnings of a parent, and returns whether it has a lite group.
     *
     * @param consumers the groups of the parent, from which it removes the lite groups
     */
    boolean find(String topic, Set<String> consumers, List<Blocker> blockers, List<String> warnings) {
        ListLiteTopics.Listing totals;
        try {
            totals = broker.read(new ListLiteTopics(topic, "", 0), ListLiteTopics.Listing::decode);
        } catch (AdminException failure) {
            blockers.add(Blocker.unchecked("lite topics of " + topic, failure.getMessage()));
            return true;
        }
        for (ListLiteTopics.Group group : totals.groups()) {
            consumers.remove(group.group());
            String subject = "group " + group.group() + " on " + topic;
            if (group.lag() > 0 && options.ignoredGroups().contains(group.group())) {
                warnings.add("ignored: " + subject + " has unconsumed messages");
            } else if (group.lag() > 0) {
                blockers.add(Blocker.of(
                        Blocker.Kind.LAG,
                        subject,
                        group.lag(),
                        group.lag() + " unconsumed in lite topics; see 'pharos lite list " + topic
                                + "', or use --ignore-group " + group.group()));
            }
        }
        if (!totals.groups().isEmpty() && totals.unread() > 0) {
            blockers.add(Blocker.of(
                    Blocker.Kind.UNCONSUMED,
                    "topic " + topic,
                    totals.unread(),
                    totals.unread()
                            + " messages in lite topics that no group reads; subscribe to them, or use --ignore-topic "
                            + topic));
        }
        return !totals.groups().isEmpty();
    }
}
