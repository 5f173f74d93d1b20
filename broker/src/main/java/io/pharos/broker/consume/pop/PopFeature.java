package io.pharos.broker.consume.pop;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.PullExemption;
import io.pharos.broker.client.session.PullOwners;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.pull.PullFeature;
import io.pharos.broker.consume.pull.PullRules;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.retention.policy.Expirer;
import io.pharos.broker.send.producer.RetryCounter;
import io.pharos.broker.send.producer.Retrying;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.PopProgress;
import io.pharos.broker.state.offset.RetryTopics;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.QueryAssignment;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.store.MessageStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Pop consumption, and the request modes and assignments that lead to it. */
public final class PopFeature implements Feature, PopRules, AssignmentHandlers.Groups, PopProgress, LagFacts.Pops {
    /** A lease takes 32 to 48 bytes. One group may hold half of all: a million on the default heap. */
    private static final int HEAP_PER_LEASE = 120;

    private static final int HEAP_PER_QUEUE = 2_048;
    private static final int HEAP_PER_POLL = 4_096;
    private static final Duration SWEEP_PERIOD = Duration.ofSeconds(5);

    private final Supplier<BrokerConfig> config;
    private final MessageStore store;
    private final Topics topics;
    private final Groups groups;

    private final ClientsFeature clients;
    private final PullRules pullRules;
    private final Retrying retrying;

    private final ClusterClient cluster;
    private final Threads threads;
    private final Scheduler background;
    private final PopService service;
    private final RequestModes modes;
    private final PopHandlers handlers;
    private final PopConsumers consumers;
    private final UnorderedReads unordered;
    private final PopModes popModes;
    private final RetryRoutes retryRoutes;
    private final Offsets offsets;
    private final RetryTopics retryTopics;
    private final ExtensionPoint<LiteReceipts> lite = new ExtensionPoint<>(LiteReceipts.class);
    private final ExtensionPoint<PopListener> listeners = new ExtensionPoint<>(PopListener.class);

    /**
     * The threads that it runs on.
     *
     * @param popping serves pops that were woken
     */
    public record Threads(EventLoop popping, Executor reading, Executor lookups, Executor creating) {}

    public PopFeature(
            FeatureContext context,
            StorageFeature storage,
            Topics topics,
            Groups groups,
            Offsets offsets,
            ClientsFeature clients,
            LongPolls polls,
            PullFeature pull,
            Retrying retrying,
            Statistics statistics,
            ClusterClient cluster,
            Threads threads) {
        config = context.config();

        store = storage.store();
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        retryTopics = new RetryTopics(offsets::topicsOf, topic -> topics.find(topic) != null, groups::contains);
        this.clients = clients;
        pullRules = pull.pulling().rules();
        this.retrying = retrying;

        this.cluster = cluster;
        this.threads = threads;
        background = context.background();
        popModes = new PopModes(storage.state(), topics, clients.registry(), clients.reconnections(), context.clock());
        long heap = context.memory().heapBytes();
        PopService.Limits limits = new PopService.Limits(
                heap / HEAP_PER_LEASE, (int) (heap / HEAP_PER_QUEUE), (int) (heap / HEAP_PER_POLL), context.memory());
        service = new PopService(
                store,
                polls,
                storage.state(),
                offsets,
                this,
                new PopService.Setup(
                        context.clock(),
                        threads.popping,
                        threads.popping,
                        threads.reading,
                        pull.filters(),
                        limits,
                        context.logLimiter()));
        consumers = new PopConsumers(context.clock(), service.reports());
        unordered = new UnorderedReads(topics::find, this::settingsOf, context.clock(), context.logLimiter());
        handlers = new PopHandlers(service, statistics, context.guard(), lite, consumers, unordered, popModes);
        retryRoutes = new RetryRoutes(topics, groups, threads.creating, context.clock());
        modes = new RequestModes(
                config.get().configFolder().resolve("messageRequestMode.json"),
                FileOps.system(),
                storage.state(),
                groups::find);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(service.component());
        broker.state(modes);
        broker.wayBack(WayBack.resumes(
                        "Groups with order per key",
                        "A key's messages are delivered at the same time, unless the group is also ordered.")
                .naming(() ->
                        WayBack.names(groups.all(), group -> PopMode.of(group).hasKeys())));
        broker.wayBack(WayBack.resumes("Groups that broadcast by pop", "Their consumers share the messages.")
                .naming(() ->
                        WayBack.names(groups.all(), group -> PopMode.of(group).broadcast())));
        broker.masterService(service);

        enterRequests(broker);
        popModes.enter(broker, service, this::isPulled, threads.reading);
        new PopReports(clients.registry(), consumers, service.reports(), unordered, service.handover()).enter(broker);

        // A group may move between pull and pop, so the earlier features ask pop about it.
        broker.extend(PopProgress.class, this);
        broker.extend(LagFacts.Pops.class, this);
        broker.extend(PullExemption.class, service::isPopping);
        broker.extend(PullExemption.class, (group, topic) -> topic.equals(Names.RETRY + group) && popsRetries(group));
        broker.extend(
                RetryCounter.class,
                (group, record) ->
                        service.retries(new GroupQueue(group, record.topic(), record.queueId()), record.queueOffset()));
        broker.extend(Expirer.Leases.class, service::lowestLeases);
        broker.extensionPoint(lite);
        broker.extensionPoint(listeners);

        broker.metrics(metrics -> {
            metrics.server()
                    .gauge(
                            "pharos_pop_unacknowledged_messages",
                            "Popped messages without an ack.",
                            service::unacknowledged);
            metrics.server().gauge("pharos_held_pops", "Pops that wait for messages.", service::waitingPolls);
        });
        freeKeysOfStoppedConsumers(broker);
        broker.onStart(() -> background.every(SWEEP_PERIOD, service.handover()::sweep));
        broker.onStop(StopStage.FLUSH, report -> service.publishOffsets());

        broker.onStop(StopStage.QUIESCE, report -> service.publishOffsets());
    }

    private void freeKeysOfStoppedConsumers(Contributions broker) {
        StoppedConsumers stopped = new StoppedConsumers(service, threads.reading);
        broker.onConnectionClosed(stopped::closed);
        broker.stage(
                Stage.ROLE,
                descriptor -> !descriptor.spec().equals(UnregisterClient.SPEC)
                        ? null
                        : (request, exchange, handler) -> {
                            String group = ((UnregisterClient) request).consumerGroup();
                            if (group != null
                                    && PopMode.of(settingsOf(group)).hasKeys()
                                    && popModes.isPushConsumer(group, exchange.connection())) {
                                stopped.unregistered(group, exchange.connection());
                            }
                            return handler.get();
                        });
    }

    private void enterRequests(Contributions broker) {
        RequestTable.Builder table = broker.requests(
                client(PopMessage.SPEC, Action.SUB)
                        .on(PopMessage::group, PopMessage::topic)
                        .waiting()
                        .relayed(),
                client(AckMessage.SPEC, Action.SUB)
                        .on(AckMessage::group, AckMessage::topic)
                        .relayed(),
                client(BatchAck.SPEC, Action.SUB).on(PopFeature::resources).relayed(),
                client(ChangeInvisibleTime.SPEC, Action.SUB)
                        .on(
                                change -> change.delivery().group(),
                                change -> change.delivery().topic())
                        .relayed(),
                client(PopNotification.SPEC, Action.SUB)
                        .on(PopNotification::group, PopNotification::topic)
                        .waiting()
                        .relayed(),
                client(PollingInfo.SPEC, Action.GET)
                        .on(PollingInfo::group, PollingInfo::topic)
                        .relayed(),
                client(PeekMessage.SPEC, Action.SUB)
                        .on(PeekMessage::group, PeekMessage::topic)
                        .relayed(),
                client(QueryAssignment.SPEC, Action.SUB)
                        .on(QueryAssignment::group, QueryAssignment::topic)
                        .onAnyReplica(),
                operator(SetRequestMode.SPEC, Action.UPDATE)
                        .on(SetRequestMode::group, SetRequestMode::topic)
                        .topicsNeed(Action.SUB),
                client(GetAllRequestModes.SPEC, Action.LIST)
                        .onAll(Resource.Kind.GROUP, Resource.Kind.TOPIC)
                        .onAnyReplica());
        handlers.enter(table, threads.reading);
        table.intercept(PopMessage.SPEC.code(), retryRoutes::pop);
        new AssignmentHandlers(
                        modes,
                        clients.names(),
                        clients.registry(),
                        cluster::route,
                        this,
                        () -> new AssignmentHandlers.Defaults(
                                config.get()
                                        .get(BrokerKeys.DEFAULT_MESSAGE_REQUEST_MODE)
                                        .equals("POP"),
                                config.get().whole(BrokerKeys.DEFAULT_POP_SHARE_QUEUE_NUM),
                                config.get().get(BrokerKeys.SERVER_LOAD_BALANCER_ENABLE)))
                .enter(table, broker.pool(Pool.ADMIN));
    }

    /** Returns a topic, or throws {@link RequestFailed} if a group may not read it. */
    public TopicConfig checkReadable(String group, String topic) {
        return pullRules.checkReadable(group, topic, null, store);
    }

    /** Why a group's pops of a topic are refused. */
    public Optional<Conflict> conflictIn(String group, String topic) {
        GroupConfig settings = settingsOf(group);
        TopicConfig known = topics.find(topic);
        return settings == null || known == null ? Optional.empty() : Conflict.inTopic(settings, known);
    }

    public PopConsumers consumers() {
        return consumers;
    }

    public PopService service() {
        return service;
    }

    private static List<Resource> resources(BatchAck request) {
        return request.entries().stream()
                .flatMap(entry -> Stream.of(Resource.group(entry.group()), Resource.topic(entry.topic())))
                .distinct()
                .toList();
    }

    @Override
    public long finishedAfter(String group, String topic, int queueId, long consumerOffset) {
        return service.acknowledgedAfter(group, topic, queueId, consumerOffset);
    }

    @Override
    public long consumed(String group, String topic, int queueId) {
        return service.consumed(new GroupQueue(group, topic, queueId));
    }

    @Override
    public QueueHandoverRule handover() {
        return service.handover();
    }

    @Override
    public boolean isSetToPull(String group, String topic) {
        SetRequestMode mode = modes.find(group, topic);
        return mode != null && !mode.pop();
    }

    @Override
    public PullOwners pullOwners() {
        return clients.owners();
    }

    @Override
    public boolean hasGroup(String group) {
        return clients.rules().exists(group);
    }

    @Override
    public boolean poppedLast(String group, String topic) {
        return service.poppedLast(group, topic);
    }

    @Override
    public void offsetsReset(String group, String topic) {
        service.offsetsReset(group, topic);
    }

    @Override
    public void restartAt(String group, String topic, int queueId, long offset) {
        service.restartAt(new GroupQueue(group, topic, queueId), offset);
    }

    @Override
    public void rewindLost(long logOffset) {
        service.rewindLost(logOffset);
    }

    @Override
    public void offsetCommitted(String group, String topic, int queueId, long offset) {
        service.offsetCommitted(new GroupQueue(group, topic, queueId), offset);
    }

    /** Whether a group has an offset in a queue of a topic. */
    public boolean hasOffsets(String group, String topic) {
        return !offsets.of(group, topic).isEmpty();
    }

    @Override
    public void forget(String group, @Nullable String topic) {
        try {
            service.forget(group, topic).join();
            lite.all().forEach(receipts -> receipts.forget(group, topic).join());
            if (topic == null) {
                modes.deleteGroup(group).join();
            }
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RequestFailed refusal ? refusal : failure;
        }
    }

    @Override
    public List<GroupQueue> queues(String group, String topic, int queueId) {
        TopicConfig known = pullRules.checkReadable(group, topic, queueId < 0 ? null : queueId, store);
        if (!hasGroup(group)) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group[" + Quoted.bounded(group) + "] does not exist; create it first");
        }
        List<GroupQueue> queues = new ArrayList<>(known.readQueues());
        // Stored messages stay readable when their topic shrinks.
        int limit = Math.max(known.readQueues(), store.queueIdLimit(topic));
        for (int id = 0; id < limit; id++) {
            if (id < known.readQueues() || store.hasQueue(topic, id)) {
                queues.add(new GroupQueue(group, topic, id));
            }
        }
        retryTopics.ofPops(group, topic).forEach(retries -> queues.add(new GroupQueue(group, retries, 0)));
        return queues;
    }

    public RetryTopics retryTopics() {
        return retryTopics;
    }

    public RequestModes modes() {
        return modes;
    }

    @Override
    public void popping(String group, String topic, String host) {
        for (PopListener listener : listeners.all()) {
            listener.popping(group, topic, host);
        }
    }

    @Override
    public boolean hasPopped(String group, String topic) {
        return service.isPopping(group, topic);
    }

    @Override
    public boolean isPopping(String group, String topic) {
        return service.hasPops(group, topic) || service.holdsMessages(group, topic);
    }

    @Override
    public boolean hasConsumers(String group) {
        return consumers.hasOpen(group);
    }

    @Override
    public OptionalLong lastHttpPopMillis(String group) {
        return consumers.lastHttpPopMillis(group);
    }

    /** Whether an online member pulls a topic. */
    public boolean isPulled(String group, String topic) {
        ConsumerGroup online = clients.registry().group(group);
        return online != null
                && online.members().stream()
                        .filter(member -> member.subscriptions().containsKey(topic))
                        .anyMatch(member -> pulls(member, topic));
    }

    /** Whether a member pulls a topic to which it subscribes. */
    public boolean pulls(Member member, String topic) {
        return member.membership().isPushed()
                ? !assignsPop(member.membership().group(), topic)
                : !"CONSUME_POP".equals(member.membership().consumeType());
    }

    @Override
    public boolean broadcasts(String group) {
        return PopMode.of(settingsOf(group)).broadcast();
    }

    @Override
    public boolean popsRetries(String group) {
        PopMode mode = PopMode.of(settingsOf(group));
        ConsumerGroup online =
                mode.broadcast() || mode.hasKeys() ? clients.registry().group(group) : null;
        return online != null
                && online.subscriptions().keySet().stream()
                        .noneMatch(topic -> !topic.startsWith(Names.RETRY) && isPulled(group, topic));
    }

    @Override
    public boolean assignsPop(String group, String topic) {
        SetRequestMode mode = modes.find(group, topic);
        return mode == null
                ? config.get().get(BrokerKeys.DEFAULT_MESSAGE_REQUEST_MODE).equals("POP")
                : mode.pop();
    }

    @Override
    public @Nullable List<GroupQueue> byPriority(String group, String topic, List<GroupQueue> queues) {
        TopicConfig known = topics.find(topic);
        if (known == null || !Priorities.isPriorityTopic(known)) {
            return null;
        }
        GroupConfig settings = settingsOf(group);
        int factor = settings == null ? Priorities.MAX_FACTOR : Priorities.factorOf(settings);
        if (ThreadLocalRandom.current().nextInt(Priorities.MAX_FACTOR) >= factor) {
            return null;
        }
        int sign = config.get().get(BrokerKeys.PRIORITY_ORDER_ASC) ? -1 : 1;
        // Retry topics come last.
        return queues.stream()
                .sorted(Comparator.comparing(
                                (GroupQueue queue) -> !queue.topic().equals(topic))
                        .thenComparingInt(queue -> sign * queue.queueId()))
                .toList();
    }

    @Override
    public boolean readsYoungQueuesWhole() {
        return config.get().get(BrokerKeys.INIT_POP_OFFSET_BY_CHECK_MSG_IN_MEM);
    }

    @Override
    public @Nullable GroupConfig settingsOf(String group) {
        return LaneInheritance.settingsOf(group, groups::find);
    }

    @Override
    public void checkKeysApply(GroupConfig group, String topic) {
        popModes.checkKeysApply(group, topic);
    }

    @Override
    public void requireLevel() {
        popModes.requireLevel();
    }

    @Override
    public boolean isOrdered(String topic) {
        return unordered.isOrdered(topic);
    }

    @Override
    public CompletableFuture<Integer> brokerRank(String topic) {
        String own = config.get().get(BrokerKeys.BROKER_NAME);
        return cluster.cachedRoute(topic)
                .thenApply(route -> (int) route.stream()
                        .flatMap(known -> known.brokers().stream())
                        .filter(other -> other.brokerName().compareTo(own) < 0)
                        .count())
                .exceptionally(unknown -> 0);
    }

    @Override
    public int maxRetries(String group) {
        return clients.rules().of(group).maxTimes();
    }

    @Override
    public CompletionStage<?> deadLetter(String group, long physicalOffset, String host) {
        return CompletableFuture.supplyAsync(
                        () -> retrying.deadLetter(group, physicalOffset, host, threads.creating), threads.lookups)
                .thenCompose(Function.identity());
    }
}
