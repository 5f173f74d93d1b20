package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.ClientCalls;
import io.pharos.broker.client.ClientSettings;
import io.pharos.broker.client.Clients;
import io.pharos.broker.client.Leaving;
import io.pharos.broker.client.QueueLocks;
import io.pharos.broker.client.StuckQueues;
import io.pharos.broker.client.internal.LockOwners;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.group.Groups;
import io.pharos.broker.role.internal.Role;
import io.pharos.broker.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.server.ServerMetrics;
import io.pharos.server.config.ServerKeys;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;

/** Who is connected and what follows from it, from the configuration to the metrics. */
record ClientSetup(Clients clients, QueueLocks locks, LockOwners lockOwners, ClientCalls calls, StuckQueues stuck) {
    /** What clients say of themselves may take up a third of the heap. */
    private static final int HEAP_PART = 3;

    /** Heap for each queue that is remembered: it takes up to a quarter of that. */
    private static final int HEAP_PER_QUEUE = 2_048;

    /**
     * Sets all up.
     *
     * @param timer for signs of life and notices, which are short
     * @param keeping for a look at all queues now and then
     * @param caughtUp runs a task once all that had arrived was handled
     */
    static ClientSetup of(
            BrokerConfig config,
            BrokerFiles files,
            Clock clock,
            Scheduler timer,
            Scheduler keeping,
            Executor caughtUp) {
        QueueLocks locks =
                new QueueLocks(clock, files.topics()::find, config.get(BrokerKeys.RELEASE_LOCKS_ON_DISCONNECT));
        LockOwners lockOwners = new LockOwners(files.state());
        files.state().register(lockOwners);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            locks.logTo(lockOwners, files.role());
            // For the locks that end without a request.
            Scheduler.Cancellation unused = keeping.every(Duration.ofSeconds(1), () -> {
                var unusedConfirmation = lockOwners.flush();
            });
        }
        ClientCalls calls = new ClientCalls(clock);
        Groups groups = files.groups();
        Clients clients = new Clients(settings(config), clock, timer, caughtUp, calls, locks, groups::isNotified);
        Duration after = Duration.ofSeconds(config.get(BrokerKeys.STUCK_QUEUE_SECONDS));
        int queues = (int) Math.min(Integer.MAX_VALUE, Machine.heapBytes() / HEAP_PER_QUEUE);
        StuckQueues stuck = new StuckQueues(clients, queues, after, rules(groups, files.topics(), files.role()), clock);
        Scheduler.Cancellation unused = keeping.every(stuck.period(), stuck::look);
        return new ClientSetup(clients, locks, lockOwners, calls, stuck);
    }

    private static ClientSettings settings(BrokerConfig config) {
        return new ClientSettings(
                Duration.ofMillis(config.get(ServerKeys.PROBE_AFTER_MILLIS)),
                Duration.ofMillis(config.get(BrokerKeys.CONSUMER_LOST_AFTER_MILLIS)),
                Duration.ofMillis(config.get(BrokerKeys.CHANNEL_EXPIRED_TIMEOUT)),
                Duration.ofMillis(config.get(ServerKeys.LOSS_MILLIS)),
                ClientSettings.DEFAULT.window(),
                Duration.ofSeconds(config.get(BrokerKeys.MANY_SILENT_SECONDS)),
                config.get(BrokerKeys.REFUSE_DUPLICATE_CLIENT_IDS),
                config.get(BrokerKeys.REFUSE_DIFFERENT_SUBSCRIPTIONS),
                Machine.heapBytes() / HEAP_PART);
    }

    private static StuckQueues.Rules rules(Groups groups, Topics topics, Role role) {
        return new StuckQueues.Rules(
                name -> {
                    TopicConfig topic = topics.find(name);
                    // Consumers send heartbeats to slaves too, but pull from the master.
                    return topic == null || !role.isMaster() ? 0 : topic.readQueues();
                },
                (name, topic) -> {
                    TopicConfig known = topics.find(topic);
                    if (known != null && (known.permission() & Permission.READ) == 0) {
                        return "the topic may not be read";
                    }
                    GroupConfig group = groups.find(name);
                    boolean mayConsume = group != null && group.consumeEnable() && groups.mayRead(name, topic);
                    return mayConsume ? null : "the group may not consume it";
                });
    }

    void show(ServerMetrics metrics) {
        metrics.gauge(
                "pharos_online_groups",
                "Consumer groups with members.",
                () -> clients.groups().size());
        metrics.gauge(
                "pharos_duplicate_client_ids",
                "Client ids that two living connections use: their consumers get the same queues.",
                clients::duplicates);
        metrics.gauge("pharos_mixed_groups", "Groups whose members subscribe differently.", clients::mixedGroups);
        metrics.gauges(
                "pharos_passed_over_messages",
                "Messages that the owner of their queue passed over though another member of the group wants them.",
                List.of("consumer_group"),
                all -> clients.groups().forEach((name, group) -> {
                    if (group.passedOver() > 0) {
                        all.call((double) group.passedOver(), name);
                    }
                }));
        metrics.gauge("pharos_queue_locks", "Queues that a member has for itself.", locks::size);
        metrics.gauge(
                "pharos_stuck_queues",
                "Queues that a group subscribes to and nobody pulls.",
                () -> stuck.found().size());
        metrics.counter("pharos_consumers_joined_total", "Members that came into a group.", calls::joins);
        metrics.counters(
                "pharos_consumers_left_total", "Members that left a group, by cause.", List.of("cause"), all -> {
                    for (Leaving why : Leaving.values()) {
                        all.call((double) calls.leaves(why), why.name().toLowerCase(Locale.ROOT));
                    }
                });
        metrics.counter(
                "pharos_consumer_notices_sent_total",
                "Times that a member was told that others came or went.",
                calls::notices);
        metrics.counter(
                "pharos_probes_sent_total", "Signs of life that silent clients were asked for.", calls::questions);
        metrics.counter("pharos_probes_answered_total", "Signs of life that came when asked for.", calls::answers);
    }
}
