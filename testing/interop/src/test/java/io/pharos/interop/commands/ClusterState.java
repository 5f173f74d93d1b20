package io.pharos.interop.commands;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads what commands can change, as one line for each fact. The same code reads the servers of every build. */
final class ClusterState {
    private final Set<String> facts = new TreeSet<>();

    private ClusterState() {}

    static Set<String> read(AdminClient admin, List<BrokerClient> brokers) {
        ClusterState state = new ClusterState();
        for (BrokerClient broker : brokers) {
            state.addTopics(broker);
            state.addGroups(broker);
            state.addAccess(broker);
        }
        new FenceAdmin(admin)
                .list(admin.nameServers())
                .value()
                .forEach(fence -> state.facts.add("fence on %s in %s: %s, expires %s"
                        .formatted(fence.broker(), fence.topic(), fence.reason(), fence.expires() != null)));
        return state.facts;
    }

    private void addTopics(BrokerClient broker) {
        for (TopicConfig topic : broker.topics().values()) {
            boolean isUsers = ResourceNames.isUserTopic(topic.name(), broker.ref());
            if (isUsers) {
                add(
                        broker,
                        "topic, read and write queues, permission, order, attributes",
                        topic.name(),
                        topic.readQueues(),
                        topic.writeQueues(),
                        topic.permission(),
                        topic.order(),
                        new TreeMap<>(topic.attributes()));
            }
            if (isUsers || topic.name().startsWith(Names.RETRY) || topic.name().startsWith(Names.DEAD_LETTERS)) {
                addMessages(broker, topic);
            }
        }
    }

    /** Sums, because a producer chooses its queue at random. */
    private void addMessages(BrokerClient broker, TopicConfig topic) {
        List<QueueRange> queues = broker.ranges(topic);
        long sent = queues.stream().mapToLong(QueueRange::max).sum();
        if (sent == 0) {
            return;
        }
        add(
                broker,
                "topic, sent and removed messages",
                topic.name(),
                sent,
                queues.stream().mapToLong(QueueRange::min).sum());
        if (topic.name().startsWith(Names.DEAD_LETTERS)) {
            add(broker, "dead letters", DeadLetters.count(broker, topic.name(), queues, broker.offsets()));
        }
    }

    private void addGroups(BrokerClient broker) {
        broker.groups().values().stream()
                .filter(group -> !ResourceNames.isSystemGroup(group.name()))
                .forEach(group -> add(
                        broker,
                        "group, retries, order, enabled, attributes",
                        group.name(),
                        group.retryMaxTimes(),
                        group.consumeMessageOrderly(),
                        group.consumeEnable(),
                        new TreeMap<>(group.attributes())));
        broker.offsets().entries().forEach((reader, offsets) -> {
            long consumed = offsets.values().stream().mapToLong(Long::longValue).sum();
            if (consumed > 0 && !ResourceNames.isSystemGroup(reader.group())) {
                add(broker, "group, topic, offsets", reader.group(), reader.topic(), consumed);
            }
        });
    }

    private void addAccess(BrokerClient broker) {
        BrokerUsers.of(broker).list().stream()
                .filter(BrokerUsers::isUser)
                .forEach(user -> add(
                        broker,
                        "user, super, enabled, entries",
                        user.name(),
                        user.user().isSuper(),
                        user.user().isEnabled(),
                        user.entries()));
        QuotaAdmin.read(broker)
                .orElseThrow()
                .forEach(quota -> add(broker, "quota, limits", quota.subject(), new TreeMap<>(quota.limits())));
    }

    private void add(BrokerClient broker, String legend, Object... values) {
        facts.add(broker.name() + ": " + legend + ": " + Arrays.toString(values));
    }
}
