package io.pharos.admin.internal.declaration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.route.Names;
import java.util.HashMap;
import java.util.Map;

/** Finds out whether groups have had consumers. It asks once for each group. Not thread-safe. */
final class GroupUsage {
    private final AdminClient client;
    private final Scope scope;
    private final Map<String, GroupUse> known = new HashMap<>();

    GroupUsage(AdminClient client, Scope scope) {
        this.client = client;
        this.scope = scope;
    }

    GroupUse of(String group) {
        return known.computeIfAbsent(group, this::read);
    }

    private GroupUse read(String group) {
        Survey<GroupUse> found =
                Survey.of(client, scope, broker -> on(broker, group)).ignoringNameServers();
        if (found.value().containsValue(GroupUse.USED) || hasRetryTopic(group)) {
            return GroupUse.USED;
        }
        if (!found.failures().stream().allMatch(Outcome::isDenial)) {
            return GroupUse.UNCERTAIN;
        }
        return found.failures().isEmpty() && !found.value().containsValue(GroupUse.UNUSED)
                ? GroupUse.MISSING
                : GroupUse.UNUSED;
    }

    private static GroupUse on(BrokerClient broker, String group) {
        if (!broker.groupsFor(group).containsKey(group)) {
            return GroupUse.MISSING;
        }
        boolean hasOffsets = broker.lag(group, null)
                .map(queues -> queues.stream().anyMatch(queue -> queue.offset() >= 0))
                .orElseGet(() -> broker.offsets().entries().keySet().stream()
                        .anyMatch(reader -> reader.group().equals(group)));
        return hasOffsets ? GroupUse.USED : GroupUse.UNUSED;
    }

    /** A consumer's first heartbeat creates it. Its route needs no right, so it also serves a user who may only consume. */
    private boolean hasRetryTopic(String group) {
        TopicRoutes routes = new TopicRoutes(client);
        return client.gather(
                        client.nameServers(), address -> routes.listsIn(address, scope.cluster(), Names.RETRY + group))
                .value()
                .containsValue(true);
    }
}
