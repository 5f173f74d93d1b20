package io.pharos.broker.consume.lite;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.PullExemption;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.LiteKeys;
import io.pharos.broker.consume.pop.Attempts;
import io.pharos.broker.consume.pop.LiteReceipts;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.TopicMetrics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteQuery;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.StoreRefused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lite topics: their sends, pops, subscriptions and expiry. */
public final class LiteFeature implements Feature, LiteRules {
    private static final int MAX_REPORTED_PARENTS = 20;
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration MAINTENANCE_PERIOD = Duration.ofSeconds(10);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final Topics topics;
    private final Groups groups;
    private final Clients clients;
    private final PopFeature pops;
    private final TopicMetrics meters;
    private final LiteService service;
    private final LiteHandlers handlers;
    private final LiteAdmin admin;
    private final ExtensionPoint<NameOrder> order = new ExtensionPoint<>(NameOrder.class);
    private final List<Scheduler.Cancellation> periodic = new CopyOnWriteArrayList<>();

    /** Reads of the index may wait for the disk, so they do not share the thread of other pops. */
    private final EventLoop loop;

    /** The other features that it works with. */
    public record Peers(Clients clients, LongPolls polls, PopFeature pops, Statistics statistics) {}

    public LiteFeature(
            FeatureContext context,
            StorageFeature storage,
            Topics topics,
            Groups groups,
            Peers peers,
            EventLoop loop,
            Executor reading) {
        this.loop = loop;
        this.context = context;
        this.storage = storage;
        this.topics = topics;
        this.groups = groups;
        clients = peers.clients;
        pops = peers.pops;
        meters = new TopicMetrics(context.config().get(), topics);
        service = new LiteService(
                this.storage.state(),
                peers.polls,
                this,
                new LiteService.Setup(
                        storage.store().settings().root().resolve("lite"),
                        context.clock(),
                        loop,
                        reading,
                        context.memory(),
                        new LiteService.Meters(
                                meters.counter("pharos_lite_topics_expired_total", "Lite topics that have expired."),
                                meters.counter(
                                        "pharos_lite_expired_unconsumed_total",
                                        "Unconsumed messages of lite topics that have expired."),
                                meters.counter(
                                        "pharos_lite_skipped_messages_total",
                                        "Messages of lite topics that were deleted before their delivery.")),
                        new LogLimiter(context.clock(), "lite topics", Duration.ofSeconds(10), 100),
                        storage.state().snapshots()::touch));
        admin = new LiteAdmin(service);
        handlers = new LiteHandlers(service, peers.statistics, context.guard(), peers.pops.consumers());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(service.component());
        broker.wayBack(service.component()
                .wayBack()
                .checking(
                        GetWayBack.Kind.WAIT,
                        this::findUnconsumed,
                        " wait for its next start; Apache RocketMQ would not deliver them to lite consumers, so run"
                                + " 'pharos go-back' or 'pharos drain' before you hand it this store"));
        broker.sendStage(new LiteSends(service, storage.state(), context.memory()));
        broker.extend(LiteReceipts.class, handlers);
        broker.extend(PullExemption.class, this::isBound);
        broker.extensionPoint(order);
        broker.masterService(service);
        handlers.enter(broker.requests(
                describe(PopLiteMessage.SPEC),
                describe(PopLiteMessage.AWAIT),
                client(ChangeLiteSubscriptions.SPEC, Action.SUB)
                        .on(LiteFeature::resources)
                        .relayed()));
        enterQueries(broker);
        broker.stage(
                Stage.ROLE,
                request -> request.spec().equals(InvokeBrokerToResetOffset.SPEC) ? this::refuseReset : null);
        broker.extend(TopicCheck.class, this::requireLevel);
        broker.metrics(this::show);
        broker.runtimeInfo(admin::runtimeInfo);
        broker.onStart(() -> periodic.addAll(List.of(
                context.timer().every(TICK, service::tick),
                context.timer().every(MAINTENANCE_PERIOD, this::maintain))));
        broker.onStop(StopStage.RELEASE, report -> service.releasePolls().join());
        broker.onStop(StopStage.QUIESCE, report -> {
            periodic.forEach(Scheduler.Cancellation::cancel);

            loop.close();
        });
        broker.onStop(StopStage.PERSIST, report -> service.close());
    }

    /** Removes what has expired, and refreshes the lag metrics. */
    public void maintain() {
        service.maintain();
        admin.measure();
    }

    public LiteProgress progress() {
        return new LiteProgress(service);
    }

    /** The latest measurement of the lite groups' lag, by parent. */
    public Map<String, ListLiteTopics.Listing> measuredLag() {
        return admin.measured();
    }

    private void enterQueries(Contributions broker) {
        admin.enter(broker.requests(
                query(ListLiteTopics.SPEC).onTopic(ListLiteTopics::topic),
                operator(ResetLiteOffset.SPEC, Action.UPDATE)
                        .on(ResetLiteOffset::group, ResetLiteOffset::topic)
                        .topicsNeed(Action.SUB)));
        new LiteQueries(service, topics, groups, context.guard())
                .enter(broker.requests(
                        client(LiteQuery.BROKER, Action.LIST)
                                .onAll(Resource.Kind.GROUP, Resource.Kind.TOPIC)
                                .onAnyReplica(),
                        query(LiteQuery.PARENT).onTopic(LiteQuery::topic),
                        query(LiteQuery.NAME).onTopic(LiteQuery::topic),
                        query(LiteQuery.CLIENT).on(LiteQuery::group, LiteQuery::topic),
                        query(LiteQuery.GROUP).onGroup(LiteQuery::group),
                        query(LiteQuery.DISPATCH).onGroup(LiteQuery::group)));
    }

    /** The offsets of the parent's queues mean nothing to a lite group. */
    private CompletionStage<Reply> refuseReset(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        if (request instanceof InvokeBrokerToResetOffset reset && isLiteGroup(reset.group())) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group[" + reset.group() + "] has an offset for each lite topic; use 'pharos lite reset'");
        }
        return handler.get();
    }

    @Override
    public boolean isLiteGroup(String group) {
        return LiteGroup.of(groups.find(group)) != null;
    }

    /** Whether a group consumes the lite topics of a parent, and so pulls none of the parent's queues. */
    private boolean isBound(String group, String topic) {
        LiteGroup settings = LiteGroup.of(groups.find(group));
        return settings != null && settings.topic().equals(topic);
    }

    /** The first lite parent raises the feature level. */
    private void requireLevel(List<? extends TopicCheck.Change> changes) {
        if (changes.stream()
                .map(TopicCheck.Change::after)
                .anyMatch(topic -> topic != null && LiteTopics.isParent(topic))) {
            try {
                storage.state().requireLevel(service.component());
            } catch (StoreRefused refused) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR, "message.type=LITE not set: " + refused.getMessage());
            }
        }
    }

    private void show(BrokerMetrics metrics) {
        meters.register(metrics);
        metrics.gauge("pharos_lite_topics", "Lite topics.", service::names);
        metrics.gauge("pharos_lite_subscriptions", "Pairs of client and lite topic.", service::subscriptionCount);
        metrics.gauge(
                "pharos_lite_unacknowledged_messages",
                "Messages of lite topics without an ack.",
                service::unacknowledged);
        metrics.gauges(
                "pharos_lite_lag_messages",
                "Unconsumed messages of the lite topics that a group reads.",
                List.of("topic", "consumer_group"),
                all -> admin.measured()
                        .forEach((topic, totals) -> totals.allGroups()
                                .forEach(group -> all.call((double) group.lag(), topic, group.group()))));
    }

    private List<String> findUnconsumed() {
        List<String> parents = admin.totals().join().entrySet().stream()
                .filter(parent -> parent.getValue().unread() > 0
                        || parent.getValue().allGroups().stream().anyMatch(group -> group.lag() > 0))
                .map(Map.Entry::getKey)
                .limit(MAX_REPORTED_PARENTS)
                .toList();
        return parents.isEmpty() ? List.of() : List.of("unconsumed messages of the lite topics in " + parents);
    }

    private static RequestDescriptor<PopLiteMessage> describe(RequestSpec<PopLiteMessage> spec) {
        return client(spec, Action.SUB)
                .on(PopLiteMessage::group, PopLiteMessage::topic)
                .waiting()
                .relayed();
    }

    private static List<Resource> resources(ChangeLiteSubscriptions request) {
        return request.changes().stream()
                .flatMap(change -> Stream.of(Resource.group(change.group()), Resource.topic(change.topic())))
                .distinct()
                .toList();
    }

    @Override
    public LiteGroup consumer(String group, String topic) {
        GroupConfig config = groups.find(group);
        LiteGroup settings = LiteGroup.of(config);
        if (settings == null || !settings.topic().equals(topic)) {
            throw new RequestFailed(
                    config == null ? ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST : ResponseCode.INVALID_PARAMETER,
                    LiteGroup.notBound(group, topic));
        }
        if (!LiteTopics.isParent(pops.checkReadable(group, topic))) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, LiteTopics.notAParent(topic));
        }
        return settings;
    }

    @Override
    public Map<String, LiteGroup> groupsOf(String topic) {
        Map<String, LiteGroup> bound = new TreeMap<>();
        groups.all().forEach((name, config) -> {
            LiteGroup settings = LiteGroup.of(config);
            if (settings != null && settings.topic().equals(topic)) {
                bound.put(name, settings);
            }
        });
        return bound;
    }

    @Override
    public @Nullable GroupConfig findUnbound(String group, String topic) {
        return isBound(group, topic) || pops.hasOffsets(group, topic) ? null : groups.find(group);
    }

    @Override
    public @Nullable TopicConfig topic(String name) {
        return topics.find(name);
    }

    @Override
    public NameOrder order() {
        return order.orElse(NameOrder.NONE);
    }

    @Override
    public Attempts attempts() {
        return pops.service().attempts();
    }

    @Override
    public int maxRetries(String group) {
        GroupConfig config = groups.find(group);
        return config == null ? Integer.MAX_VALUE : Math.max(0, config.retryMaxTimes());
    }

    @Override
    public CompletionStage<?> deadLetter(String group, long physicalOffset, String host) {
        return pops.deadLetter(group, physicalOffset, host);
    }

    /** A client that misses the notice learns of it from its next COMPLETE_ADD. */
    @Override
    public void notifyEvicted(NotifyUnsubscribeLite notice) {
        for (Connection connection : clients.connectionsOf(notice.clientId())) {
            if (clients.member(notice.group(), connection.id()) != null) {
                CompletableFuture<Void> unused = connection.notify(notice);
            }
        }
    }

    @Override
    public Limits limits() {
        BrokerConfig config = context.config().get();
        return new Limits(
                config.get(LiteKeys.MAX_SUBSCRIPTIONS),
                config.get(LiteKeys.SUBSCRIPTION_TIMEOUT),
                config.get(LiteKeys.MIN_LIFETIME));
    }
}
