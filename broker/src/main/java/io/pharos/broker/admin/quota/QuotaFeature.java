package io.pharos.broker.admin.quota;

import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.broker.core.queue.ReadRateLimits;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.role.Role;
import io.pharos.broker.frontend.bridge.BatchQuota;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.ConnectionLimit;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.GrpcCall;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.RemoveColdDataLimit;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.quota.UpdateColdDataLimits;
import io.pharos.protocol.internal.view.GroupPreview;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Quotas of users, topics and consumer groups. While none exists, a request costs one check of that fact, and one of whether it names something new. */
public final class QuotaFeature implements Feature {
    private static final Duration PRUNE_PERIOD = Duration.ofMinutes(1);

    /** Requests that start work. The others, such as acknowledgements, finish it, and no quota rejects them. */
    private static final Set<RequestSpec<?>> CONSUMING = Set.of(
            HeartBeat.SPEC,
            PullMessage.SPEC,
            PullMessage.LITE,
            PopMessage.SPEC,
            PopLiteMessage.SPEC,
            PeekMessage.SPEC,
            PopNotification.SPEC,
            GrpcCall.PRODUCER,
            GrpcCall.CONSUMER);

    private final FeatureContext context;
    private final Role role;
    private final QuotaTable table;
    private final Creators creators;
    private final Throttling shared;
    private final SendThrottle sends;
    private final ReadThrottle reads;
    private final GroupThrottle groupReads;
    private final ConnectionQuota connections;
    private final CreationQuota creations;
    private final MissingNames missingNames;
    private volatile long maxDelayNanos;
    private volatile long maxMessageBytes;
    private volatile boolean stopping;

    public QuotaFeature(FeatureContext context, StorageFeature storage, Topics topics, Groups groups, BrokerCore core) {
        this.context = context;
        role = storage.role();
        table = new QuotaTable(storage.state(), context.memory());
        creators = new Creators(storage.state(), context.memory());
        shared = new Throttling(
                new Usages(table, context.clock()),
                new ThrottleStats(context.logLimiter(), context.clock()),
                context.timer(),
                context.clock(),
                () -> maxDelayNanos,
                () -> stopping);
        sends = new SendThrottle(shared, context.memory().reserve(MemoryPool.Use.DELAYED_SENDS));
        reads = new ReadThrottle(shared);
        groupReads = new GroupThrottle(table, shared);
        connections = new ConnectionQuota(
                shared.usages(), shared.stats(), id -> core.portGuard().isOpen(id));
        creations = new CreationQuota(creators, topics, groups, shared, role::isMaster);
        missingNames = new MissingNames(context.memory().creationRequests(), topics, groups);
        configure(context.config().get());
    }

    @Override
    public void contribute(Contributions broker) {
        table.components().forEach(broker::state);
        broker.wayBack(creators.wayBack().statedIf(() -> table.size() > 0));
        broker.state(creators);
        new QuotaHandlers(table, groupReads)
                .enter(
                        broker.requests(
                                operator(SetQuota.SPEC, Action.UPDATE),
                                operator(DeleteQuota.SPEC, Action.UPDATE),
                                query(ListQuotas.SPEC),
                                operator(UpdateColdDataLimits.SPEC, Action.UPDATE),
                                operator(RemoveColdDataLimit.SPEC, Action.UPDATE),
                                query(GetColdDataInfo.SPEC)),
                        broker.pool(Pool.ADMIN));
        broker.stage(Stage.QUOTA, this::step);
        broker.extend(ReadRateLimits.class, groupReads);
        broker.extend(BatchQuota.class, sends::checkSends);
        broker.extend(ConnectionLimit.class, (user, connection) -> connections.admit(user, connection, false));
        broker.onConfigure(this::configure);
        broker.metrics(metrics -> {
            shared.stats().register(metrics.server());
            metrics.server().gauge("pharos_quotas", "Users, topics and consumer groups with a quota.", table::size);
            metrics.server()
                    .gauge("pharos_quota_delayed_bytes", "Memory that delayed sends count for.", sends::delayedBytes);
        });
        broker.onStart(() -> {
            var unused = context.background().every(PRUNE_PERIOD, () -> {
                shared.usages().prune();
                groupReads.prune();
            });
        });
        broker.onStop(StopStage.LEAVE, report -> stop());
    }

    public QuotaTable table() {
        return table;
    }

    private void configure(BrokerConfig config) {
        maxMessageBytes = config.get(BrokerKeys.MAX_MESSAGE_SIZE);
        maxDelayNanos = TimeUnit.MILLISECONDS.toNanos(config.get(BrokerKeys.QUOTA_MAX_DELAY_MILLIS));
    }

    private void stop() {
        stopping = true;
        if (!sends.isIdle()) {
            sends.flush().join();
        }
    }

    private @Nullable Interceptor step(RequestDescriptor<?> descriptor) {
        if (descriptor.spec().equals(UserRequest.DELETE)) {
            return (request, exchange, handler) -> handler.get()
                    .thenCompose(reply -> forget(((UserRequest) request).name()).thenApply(done -> reply));
        }
        if (descriptor.action() == Action.DELETE) {
            return (request, exchange, handler) ->
                    handler.get().whenComplete((reply, failure) -> creations.release(descriptor.resourcesOf(request)));
        }
        boolean concerned = descriptor.action() == Action.PUB
                || descriptor.action() == Action.SUB
                || descriptor.action() == Action.CREATE
                || CONSUMING.contains(descriptor.spec())
                || descriptor.spec().equals(GetGroupConfig.SPEC);
        if (!concerned) {
            return null;
        }
        return (request, exchange, handler) -> {
            if (request instanceof GetGroupConfig
                    && GroupPreview.isRequested(exchange.command().ext())) {
                return handler.get();
            }
            missingNames.note(descriptor, request, exchange);
            return (!table.limitsUsersOrTopics() && sends.isIdle()) || CatalogConnection.isSenderOf(exchange)
                    ? handler.get()
                    : enforce(descriptor, request, exchange, handler);
        };
    }

    /** A new user of a deleted one's name gets the default quota, and has created nothing. */
    private CompletableFuture<?> forget(String user) {
        return CompletableFuture.allOf(table.deleteUser(user), creations.forget(user));
    }

    private CompletionStage<Reply> enforce(
            RequestDescriptor<?> descriptor,
            Request request,
            Exchange exchange,
            Supplier<CompletionStage<Reply>> handler) {
        // Orderly consumers, and others whose send-back has failed, return a message by sending it to their retry
        // topic.
        boolean sendsNew = request instanceof SendMessage send && !send.topic().startsWith(Names.RETRY);
        boolean startsWork = sendsNew || CONSUMING.contains(descriptor.spec());
        if (startsWork) {
            connections.admit(
                    exchange.credential(),
                    exchange.connection(),
                    exchange.command().isOneWay());
        }
        // A request that a slave relays passes this stage again on the master, which counts it.
        boolean servedHere = descriptor.servedBy() == RequestDescriptor.ServedBy.ANY_REPLICA || role.isMaster();
        boolean rejectable = !exchange.command().isOneWay()
                && (startsWork || descriptor.action() == Action.CREATE || request instanceof GetGroupConfig);
        CreationQuota.Excess excess = rejectable ? CreationQuota.Excess.REJECT : CreationQuota.Excess.ALLOW;
        // A slave checks creations too, because it may hold the request during an election and then serve it as the
        // master.
        Supplier<CompletionStage<Reply>> next =
                rejectable || request instanceof SendMessage || request instanceof SendBack
                        ? () -> creations.create(descriptor, request, exchange, excess, handler)
                        : handler;
        if (sendsNew && request instanceof SendMessage send) {
            return sendWithinRates(send, exchange, servedHere, next);
        }
        if (servedHere && request instanceof PullMessage pull) {
            return reads.pull(pull, exchange, next);
        }
        if (servedHere && request instanceof PopLiteMessage lite && !lite.awaitOnly()) {
            return reads.pop(lite, exchange, next);
        }
        return servedHere && request instanceof PopMessage pop ? reads.pop(pop, exchange, next) : next.get();
    }

    /** The handler refuses an oversized send. Its debt would lock out the other producers for minutes. */
    private CompletionStage<Reply> sendWithinRates(
            SendMessage send, Exchange exchange, boolean servedHere, Supplier<CompletionStage<Reply>> handler) {
        int unpacked = InnerBatch.isPacked(send) ? InnerBatch.size(send.properties()) : 0;
        return Math.max(unpacked, send.body().remaining()) > maxMessageBytes
                ? handler.get()
                : sends.send(send, exchange, servedHere, handler);
    }
}
