package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The checks and previews for changes that begin or end a topic's hold on unread messages. */
public final class HoldChanges {
    private HoldChanges() {}

    /**
     * Throws if a group that a change adds to a hold could keep nothing.
     *
     * @param groups returns a group as the broker will have it, or null
     */
    public static void checkGroups(
            String broker,
            @Nullable TopicConfig before,
            TopicConfig after,
            Function<String, @Nullable GroupConfig> groups) {
        TopicHold hold = TopicHold.of(after);
        TopicHold earlier = TopicHold.of(before);
        for (String name : hold == null ? List.<String>of() : hold.groups()) {
            if (earlier != null && earlier.groups().contains(name)) {
                continue;
            }
            ResourceNames.checkGroup(name);
            GroupConfig group = groups.apply(name);
            String subject = "topic " + after.name() + " cannot keep messages for group " + name;
            if (group == null) {
                throw AdminException.rejected(subject + ", which " + broker
                        + " does not have; run 'pharos group create " + name + "', or declare the group");
            } else if (PopMode.of(group).broadcast()) {
                throw AdminException.rejected(
                        subject + ", because each of its clients has its own position; give each a group");
            }
        }
    }

    /** A sentence for each group whose unread messages only the present hold keeps, and the new one does not. */
    public static List<String> losses(BrokerClient broker, TopicConfig before, TopicConfig after) {
        TopicHold earlier = TopicHold.of(before);
        TopicHold hold = TopicHold.of(after);
        if (earlier == null || earlier.equals(hold)) {
            return List.of();
        }
        boolean isShorter = hold != null && hold.maxAgeHours() < earlier.maxAgeHours();
        return inEffect(broker)
                .filter(held -> held.topic().equals(before.name())
                        || (held.topic().startsWith(Names.RETRY)
                                && earlier.groups().contains(held.group())))
                .filter(held -> hold == null
                        || (earlier.groups().contains(held.group())
                                && !hold.groups().contains(held.group()))
                        || (isShorter && held.ageMillis() > hold.maxAgeMillis()))
                .map(held -> broker.name() + ": group " + held.group() + " can lose up to " + held.messages()
                        + " unread messages of " + held.topic() + ", which only the hold keeps.")
                .toList();
    }

    /** A sentence for each topic that keeps messages for a group, as far as the running brokers show it to the caller. */
    public static List<String> endedByDeletion(AdminClient client, Scope scope, String group) {
        return Survey.of(client, scope, BrokerClient::topics).value().values().stream()
                .flatMap(topics -> topics.values().stream())
                .filter(topic -> {
                    TopicHold hold = TopicHold.of(topic);
                    return hold != null && hold.groups().contains(group);
                })
                .map(topic -> "Topic " + topic.name() + " keeps the unread messages of " + group
                        + ". Afterwards, its retention deletes them.")
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<StorageStatus.Hold> inEffect(BrokerClient broker) {
        return StorageAdmin.read(broker, null, 0).stream()
                .flatMap(status -> status.holds().stream())
                .filter(hold -> !hold.groupMissing());
    }
}
