package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.role.Role;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.server.ServerMetrics;
import io.pharos.server.config.ServerKeys;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Tracks the connected clients, their queue locks, and stuck queues. {@link MembershipFeature} serves their requests.
 */
public final class ClientsFeature implements Feature {
    private static final int RETAINED_PER_LOCK = 300;
    private static final Duration MEMBERS_PERIOD = Duration.ofSeconds(10);

    /** Heartbeat data may use a third of the heap. */
    private static final int HEAP_PART = 3;

    /** The heap size per tracked queue. An entry uses up to a quarter of that. */
    private static final int HEAP_PER_QUEUE = 2_048;

    private final BrokerConfig config;
    private final Clock clock;
    private final StorageFeature storage;
    private final Groups groups;
    private final Scheduler background;
    private final QueueLocks locks;
    private final LostLocks lostLocks;
    private final LockOwners lockOwners;
    private final RegisteredOwners owners;
    private final ClientCalls calls;
    private final Reconnections reconnections;
    private final Clients clients;
    private final StuckQueues stuck;
    private final MembersFile members;
    private final GroupRules rules;
    private final KnownNames names;

    /**
     * Creates the registry.
     *
     * @param creating creates groups on their first use
     * @param caughtUp runs a task once all requests that had arrived were handled
     */
    public ClientsFeature(
            FeatureContext context,
            StorageFeature storage,
            Topics topics,
            Groups groups,
            Executor creating,
            Executor caughtUp) {
        config = context.config().get();
        clock = context.clock();
        this.groups = groups;
        this.storage = storage;
        background = context.background();
        MemoryBudget memory = context.memory();
        lostLocks = new LostLocks(clock);
        locks = new QueueLocks(
                clock,
                topics::find,
                config.get(BrokerKeys.RELEASE_LOCKS_ON_DISCONNECT),
                memory.open("queue_locks", MemoryBudget.Kind.STORED, RETAINED_PER_LOCK));
        lockOwners = new LockOwners(storage.state());
        calls = new ClientCalls(clock);
        reconnections =
                new Reconnections(calls, group -> PopMode.of(groups.find(group)).broadcast(), clock);
        clients = new Clients(
                settings(config, context.memory()),
                clock,
                context.timer(),
                caughtUp,
                reconnections,
                locks,
                groups::isNotified);
        owners = new RegisteredOwners(clients, locks, lockOwners, lostLocks, clock);
        Duration after = Duration.ofSeconds(config.get(BrokerKeys.STUCK_QUEUE_SECONDS));
        int queues = (int) Math.min(Integer.MAX_VALUE, context.memory().heapBytes() / HEAP_PER_QUEUE);
        stuck = new StuckQueues(
                clients,
                queues,
                after,
                rules(groups, topics, storage.role()),
                clock,
                memory.open("checked_queues", MemoryBudget.Kind.TRANSIENT, HEAP_PER_QUEUE / 8));
        clients.limitBy(memory.open("heartbeats", MemoryBudget.Kind.TRANSIENT, 1));
        members = new MembersFile(config.configFolder().resolve("members"), FileOps.system(), clock);
        members.limitBy(memory);
        rules = new GroupRules(groups, clients, locks, creating, context.logLimiter(), memory);
        names = new KnownNames(topics, groups, clients, rules::exists);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(stuck.exemption());
        broker.state(lockOwners);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            broker.masterService(locks.masterService(lockOwners));
            broker.masterService(owners);
            // For the locks that end without a request.
            Scheduler.Cancellation unused = background.every(Duration.ofSeconds(1), () -> {
                var unusedConfirmation = lockOwners.flush();
            });
        }
        var earlier = members.load();
        clients.expect(earlier);
        if (!config.get(ReplicationKeys.CONTROLLER_MODE)) {
            lostLocks.restore(
                    earlier.stream().map(member -> member.membership().group()).collect(Collectors.toSet()));
        }
        clients.onUnregistered((group, clientId) -> {
            members.remove(group, clientId, background);
            owners.unregistered(group, clientId);
        });
        broker.masterService(clients.masterService());
        broker.onConnectionClosed(clients::closed);
        broker.metrics(metrics -> {
            new ConnectionMetrics(metrics, clients).register();
            metrics.gauge("pharos_clients", "Clients that are connected.", clients::size);
            show(metrics.server());
        });
        broker.onRecover(
                () -> reconnections.start(clock.wallMillis(), groups.all().keySet()));
        broker.onStart(() -> {
            owners.restore(earlier);
            background.every(Duration.ofSeconds(1), owners::expire);
            background.every(stuck.period(), stuck::look);
            background.every(MEMBERS_PERIOD, () -> members.note(this::currentMembers));
        });
        broker.onStop(StopStage.LEAVE, report -> members.noteLast(currentMembers()));
        broker.onStop(StopStage.QUIESCE, report -> members.flush());
    }

    private List<Away> currentMembers() {
        return clients.members(stuck.pulled());
    }

    /** False on a slave, and on a master that lacks replicas or is handing over. */
    boolean isLogWritable() {
        return storage.store().fenced().isEmpty();
    }

    public Clients registry() {
        return clients;
    }

    public Reconnections reconnections() {
        return reconnections;
    }

    public PullOwners owners() {
        return owners;
    }

    public LostLocks lostLocks() {
        return lostLocks;
    }

    public QueueLocks locks() {
        return locks;
    }

    LockOwners lockOwners() {
        return lockOwners;
    }

    public ClientCalls calls() {
        return calls;
    }

    public StuckQueues stuck() {
        return stuck;
    }

    /** The permissions of groups and the subscriptions of their members. */
    public GroupRules rules() {
        return rules;
    }

    public KnownNames names() {
        return names;
    }

    private static ClientSettings settings(BrokerConfig config, MemoryBudget memory) {
        return new ClientSettings(
                Duration.ofMillis(config.get(ServerKeys.PROBE_AFTER_MILLIS)),
                Duration.ofMillis(config.get(BrokerKeys.CONSUMER_LOST_AFTER_MILLIS)),
                Duration.ofMillis(config.get(BrokerKeys.CHANNEL_EXPIRED_TIMEOUT)),
                Duration.ofMillis(config.get(ServerKeys.LOSS_MILLIS)),
                ClientSettings.DEFAULT.window(),
                Duration.ofSeconds(config.get(BrokerKeys.MANY_SILENT_SECONDS)),
                config.get(BrokerKeys.REFUSE_DUPLICATE_CLIENT_IDS),
                config.get(BrokerKeys.REFUSE_DIFFERENT_SUBSCRIPTIONS),
                memory.heapBytes() / HEAP_PART);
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

    public void show(ServerMetrics metrics) {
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
                "Messages that the owner of their queue skipped though another member of the group wants them.",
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
                    for (Leaving reason : Leaving.values()) {
                        all.call((double) calls.leaves(reason), reason.name().toLowerCase(Locale.ROOT));
                    }
                });
        metrics.counter(
                "pharos_consumer_notices_sent_total", "Rebalance notifications sent to members.", calls::notices);
        metrics.counter("pharos_probes_sent_total", "Probes sent to unresponsive clients.", calls::questions);
        metrics.counter("pharos_probes_answered_total", "Probe responses received.", calls::answers);
    }
}
