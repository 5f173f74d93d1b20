package io.pharos.nameserver.handler;

import io.pharos.nameserver.access.BrokerNameOwners;
import io.pharos.nameserver.config.LiveSettings;
import io.pharos.nameserver.fence.Fencing;
import io.pharos.nameserver.handler.RegistrationObserver.Outcome;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.roster.Applicant;
import io.pharos.nameserver.roster.BrokerBuilds;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.nameserver.roster.StoreClaimRefused;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.nameserver.route.EventSource;
import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.RegistrationHeader;
import io.pharos.nameserver.route.RegistrationResult;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.internal.roster.WipedPermission;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.RegistrationDecoder;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.config.ConfigStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Handles REGISTER_BROKER (103). An unchanged registration is handled on the event loop. Any other is decoded on a
 * bounded pool, sequentially per connection, and then applied. The pool thread waits until it is applied, so the pool's
 * bound covers all pending registrations, decoded or not.
 */
final class RegisterBrokerHandler implements Handler<RegisterBroker> {
    private final Routes routes;
    private final KvStore kv;
    private final ConfigStore<LiveSettings> config;
    private final BrokerNameOwners owners;
    private final Fencing fencing;
    private final LongFunction<Executor> decoding;
    private final RegistrationObserver observer;
    private final RosterService membership;
    private final AddressAliases aliases;
    private final BrokerBuilds builds;

    RegisterBrokerHandler(
            NameServerRequestTable.Subjects subjects,
            LongFunction<Executor> decoding,
            RegistrationObserver observer,
            HandlerParts internals) {
        membership = internals.membership();
        aliases = internals.aliases();
        builds = internals.builds();
        routes = subjects.routes();
        kv = subjects.kv();
        config = subjects.config();
        owners = subjects.owners();
        fencing = subjects.fencing();
        this.decoding = decoding;
        this.observer = observer;
    }

    @Override
    public CompletionStage<Reply> handle(RegisterBroker request, Exchange exchange) {
        owners.claim("REGISTER_BROKER", request.brokerName(), exchange.credential());
        int version = exchange.command().version();
        long connection = exchange.connection().id();
        RegistrationHeader header = header(request, version);
        CompletableFuture<Optional<String>> refusal =
                builds.refusalOf(request.brokerAddr(), exchange.command().ext(), connection);
        boolean isAccepted = refusal.isDone() && refusal.join().isEmpty();
        RegistrationResult same = isAccepted && aliases.isStored(request.brokerAddr(), networksOf(exchange))
                ? routes.unchanged(header, request.body(), connection)
                : null;
        if (same != null) {
            observer.registered(Outcome.UNCHANGED, request.body().remaining());
            return CompletableFuture.completedFuture(reply(same, ExtFields.EMPTY, header.identity(), exchange));
        }
        CompletableFuture<Reply> response = new CompletableFuture<>();
        var unused = refusal.thenAccept(reason -> {
            try {
                if (reason.isPresent()) {
                    throw new RequestFailed(ResponseCode.NO_PERMISSION, reason.get());
                }
                decoding.apply(connection).execute(() -> apply(request, exchange, header, response));
            } catch (RequestFailed | RejectedExecutionException refused) {
                refuse(request, header.identity(), connection, refused, response);
            }
        });
        return response;
    }

    private void apply(
            RegisterBroker request, Exchange exchange, RegistrationHeader header, CompletableFuture<Reply> response) {
        long connection = exchange.connection().id();
        try {
            RegistrationDecoder.Decoded decoded =
                    decode(request, exchange.command().version(), header.identity());
            EventSource origin = new EventSource(connection, exchange.connection()::isOpen);
            Registration content = decoded.registration();
            long epoch = content.dataVersion().stateVersion();
            Applicant applicant = new Applicant(
                    header.identity(),
                    StoreClaim.from(exchange.command().ext()),
                    aliases.sharingAnAlias(request.brokerAddr(), networksOf(exchange)),
                    epoch > 0,
                    content.topics().keySet().stream()
                            .anyMatch(topic ->
                                    !SystemTopicNames.contains(topic, request.clusterName(), request.brokerName())));
            long undone = membership.undoneProgress(applicant);
            boolean replacesStore = membership.replacesStore(
                    header.identity(), applicant.claim().id());
            RegistrationResult result = membership.register(
                    applicant, exchange.connection(), epoch, name -> requireOwner(name, exchange), () -> {
                        aliases.store(
                                request.brokerName(), request.brokerAddr(), networksOf(exchange), membership::groupAt);
                        return routes.register(header, content, decoded.body(), origin)
                                .toCompletableFuture()
                                .join();
                    });
            observer.registered(Outcome.CHANGED, request.body().remaining());
            ExtFields notices = membership.storeNotices(header.identity(), undone);
            response.complete(reply(
                    result,
                    replacesStore ? Networks.plus(notices, StoreId.REPLACES, "true") : notices,
                    header.identity(),
                    exchange));
        } catch (RuntimeException failure) {
            refuse(request, header.identity(), connection, failure, response);
        }
    }

    private void requireOwner(String name, Exchange exchange) {
        owners.check("REGISTER_BROKER", name, exchange.credential());
    }

    private boolean isOwner(String name, Exchange exchange) {
        try {
            requireOwner(name, exchange);
            return true;
        } catch (RequestFailed another) {
            return false;
        }
    }

    private static @Nullable String networksOf(Exchange exchange) {
        return exchange.command().ext().get(Networks.ADDRESSES);
    }

    private void refuse(
            RegisterBroker request,
            BrokerIdentity identity,
            long connection,
            RuntimeException failure,
            CompletableFuture<Reply> response) {
        observer.registered(Outcome.REFUSED, request.body().remaining());
        routes.refused(identity, connection).whenComplete((done, ignored) -> {
            if (failure instanceof StoreClaimRefused refusal) {
                response.complete(refusal.reply());
            } else {
                response.completeExceptionally(failure);
            }
        });
    }

    private RegistrationDecoder.Decoded decode(RegisterBroker request, int version, BrokerIdentity identity) {
        if (request.bodyCrc32() != 0 && request.bodyCrc32() != BodyCrc.of(request.body())) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "crc32 not match");
        }
        return routes.decode(identity, version, request.compressed(), request.body());
    }

    private static RegistrationHeader header(RegisterBroker request, int version) {
        boolean full = version >= RegistrationCodec.FIRST_FULL_VERSION;
        int compressed = request.compressed() ? 2 : 1;
        String ha = request.haServerAddr();
        return new RegistrationHeader(
                new BrokerIdentity(
                        request.clusterName(), request.brokerName(), request.brokerId(), request.brokerAddr()),
                ha == null ? "" : ha,
                request.zoneName(),
                request.heartbeatTimeoutMillis(),
                request.enableActingMaster(),
                full ? compressed : 0);
    }

    private Reply reply(RegistrationResult result, ExtFields notices, BrokerIdentity broker, Exchange exchange) {
        ExtFields.Builder fields = ExtFields.builder()
                .put(
                        RemovedGroups.FIELD,
                        membership.exchangeNews(broker, exchange.command().ext(), name -> isOwner(name, exchange)));
        fields.put(RouteUsage.FIELD, routes.usage().fieldFor(exchange.command().ext()));
        fields.put(WipedPermission.FIELD, isWiped(broker) ? "true" : null);
        notices.forEach(fields::put);
        new RegisterBroker.Answer(result.haServerAddress(), result.masterAddress())
                .toExt()
                .forEach(fields::put);
        ExtFields response = fields.build();
        if (!config.live().returnOrderTopicConfigToBroker()) {
            return Reply.ok(response);
        }
        return kv.encoded(KvStore.ORDER_TOPICS)
                .map(table -> Reply.ok(response, table))
                .orElseGet(() -> Reply.ok(response));
    }

    /** Only a fence that request 205 has set has no reason. */
    private boolean isWiped(BrokerIdentity broker) {
        Group group = routes.group(broker.brokerName());
        FenceKey key = FenceKey.broker(broker.cluster(), broker.brokerName());
        return group != null
                && group.fenced()
                && fencing.list().decisions().stream()
                        .anyMatch(fence ->
                                fence.key().equals(key) && fence.reason().isEmpty());
    }
}
