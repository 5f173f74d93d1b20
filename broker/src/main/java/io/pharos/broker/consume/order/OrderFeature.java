package io.pharos.broker.consume.order;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.lite.LiteProgress;
import io.pharos.broker.consume.lite.NameOrder;
import io.pharos.broker.consume.pop.UnfinishedKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.send.dedup.EarlierSends;
import io.pharos.broker.send.transaction.TransactionsFeature;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.registration.StoreIdentity;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.GetLiteBacklog;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Moves the keys of topics between queues without breaking their order. */
public final class OrderFeature implements Feature {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SAVE_PERIOD = Duration.ofSeconds(1);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final OrderedReaders readers;
    private final LongPolls polls;
    private final SendGate gate;
    private final CutLog log;
    private final Offers offers;
    private final SlotExchange exchange;
    private final LiteProgress lite;
    private final NameBarriers names;
    private final MovedIds ids;
    private final SlotReports reports;
    private final ProgressFile file;
    private final StoreIdentity identity;

    /** The other features that moves depend on. */
    public record Peers(
            ClusterClient cluster,
            StoreIdentity store,
            LongPolls polls,
            LiteProgress lite,
            UnfinishedKeys keys,
            TransactionsFeature transactions) {}

    /** {@code worker} waits for the disk and the replicas. */
    public OrderFeature(
            FeatureContext context, StorageFeature storage, OrderedReaders readers, Peers others, Executor worker) {
        this.context = context;
        this.storage = storage;
        this.readers = readers;
        lite = others.lite;
        polls = others.polls;
        identity = others.store;
        CutTable table = readers.queues().table();
        String ownName = context.config().get().get(BrokerKeys.BROKER_NAME);
        gate = new SendGate(table, readers.topics()::find, others.cluster::route, context.clock());
        log = new CutLog(context, storage, table, gate);
        SlotPeers peers = new SlotPeers(others.cluster, ownName);
        names = new NameBarriers(table, peers, context.clock());
        ids = new MovedIds(table, peers, context.clock());
        ReaderProgress progress = new ReaderProgress(readers, others.keys, ownName, context.clock());
        file = new ProgressFile(
                context.config().get().configFolder().resolve("moveProgress"),
                readers.queues().barriers());
        offers = new Offers(
                context,
                readers,
                gate,
                () -> usesSlots() || file.isNewStore(),
                () -> storage.store().refusal().isEmpty(),
                others.transactions::oldestAge);
        exchange = new SlotExchange(context, log, gate, peers, progress, offers, worker);
        reports = new SlotReports(readers, gate, exchange, names, offers, context.clock());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(readers.queues().table());
        broker.masterService(offers);
        broker.extend(NameOrder.class, names);
        broker.extend(EarlierSends.class, ids);
        broker.requests(RequestDescriptor.replica(GetLiteBacklog.SPEC, Action.GET))
                .onEventLoop(
                        GetLiteBacklog.SPEC,
                        (request, on) ->
                                lite.backlog(request).thenApply(owed -> Reply.ok(GetLiteBacklog.encode(owed))));
        Executor admin = broker.pool(Pool.ADMIN);
        // Whoever may change a topic's queues moves its keys.
        broker.requests(
                        RequestDescriptor.query(GetSlots.SPEC)
                                .or(Action.CREATE)
                                .on(request -> List.of(Resource.topic(request.topic()))),
                        RequestDescriptor.replica(ExchangeSlots.SPEC, Action.GET),
                        RequestDescriptor.operator(MoveSlots.SPEC, Action.CREATE)
                                .onTopic(MoveSlots::topic),
                        RequestDescriptor.operator(LimitSlots.SPEC, Action.CREATE)
                                .onTopic(LimitSlots::topic),
                        RequestDescriptor.operator(ReleaseSlots.SPEC, Action.CREATE)
                                .onTopic(ReleaseSlots::topic))
                .on(
                        admin,
                        GetSlots.SPEC,
                        Handler.answering((request, on) -> Reply.ok(GetSlots.encode(reports.report(request)))))
                .on(
                        broker.pool(Pool.LOOKUPS),
                        ExchangeSlots.SPEC,
                        Handler.answering((request, on) ->
                                Reply.ok(exchange.answer(request).encode())))
                .on(admin, MoveSlots.SPEC, Handler.answering(this::move))
                .on(admin, LimitSlots.SPEC, Handler.answering(this::limit))
                .on(admin, ReleaseSlots.SPEC, Handler.answering(this::release))
                .intercept(
                        InvokeBrokerToResetOffset.SPEC.code(),
                        (request, on, handler) -> reset((InvokeBrokerToResetOffset) request, handler))
                .intercept(SendMessage.LONG.code(), gate::send)
                .intercept(SendMessage.SHORT.code(), gate::send)
                .intercept(SendMessage.BATCH.code(), gate::send);
        broker.metrics(metrics -> metrics.gauges(
                "pharos_order_waiting_queues",
                "Queues in which a group waits for the earlier messages of moved keys.",
                List.of("consumer_group"),
                gauge -> readers.queues()
                        .barriers()
                        .countByGroup()
                        .forEach((group, count) -> gauge.call(count.doubleValue(), group))));
        broker.onStart(this::startSaving);
        broker.onStart(() -> context.timer().every(TICK, this::tick));
        broker.onStart(() -> context.timer().every(Duration.ofMinutes(1), this::forgetDeletedTopics));
    }

    private void startSaving() {
        if (identity.isNew() || storage.isFromApache()) {
            file.storeCreated();
        }
        var unused = context.background().every(SAVE_PERIOD, file::save);
        unused = context.background().every(SAVE_PERIOD, offers::refresh);
    }

    private void tick() {
        readers.queues().wakeWaiting(polls);
        names.tick();
        exchange.tick();
    }

    private void forgetDeletedTopics() {
        readers.queues().poppedInOrder().removeIf(topic -> readers.topics().find(topic) == null);
    }

    /** Consumers read on before the response is sent, and the next queue is reset only after it. */
    private CompletionStage<Reply> reset(InvokeBrokerToResetOffset request, Supplier<CompletionStage<Reply>> handler) {
        Runnable closeBarriers = () -> exchange.offsetsReset(request.topic(), request.group());
        closeBarriers.run();
        return handler.get().whenComplete((reply, failure) -> closeBarriers.run());
    }

    private Reply move(MoveSlots request, Exchange on) {
        SlotMove move = request.decodeMove();
        exchange.begin(request.topic(), move);
        Audit.changed(
                "slots moved",
                request.topic(),
                Who.of(on),
                move.from().routeText(),
                move.to().routeText());
        return Reply.OK;
    }

    private Reply limit(LimitSlots request, Exchange on) {
        if (exchange.limit(request.topic(), request.decodeLimits())) {
            Audit.changed("slots limited", request.topic(), Who.of(on), "", request.limits());
        }
        return Reply.OK;
    }

    private Reply release(ReleaseSlots request, Exchange on) {
        log.release(request.topic(), request.source());
        Audit.changed("slots released", request.topic(), Who.of(on), "waiting for " + request.source(), "not waiting");
        return Reply.OK;
    }

    private boolean usesSlots() {
        return storage.state().level().inUse() >= Slots.FEATURE_LEVEL;
    }
}
