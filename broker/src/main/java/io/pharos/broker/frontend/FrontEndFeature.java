package io.pharos.broker.frontend;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.operator;
import static io.pharos.broker.core.request.RequestDescriptor.query;
import static io.pharos.broker.core.request.RequestDescriptor.replica;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.pop.RenewLease;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Authorization;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.frontend.bridge.BatchQuota;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.ConnectionLimit;
import io.pharos.broker.frontend.bridge.EnteringClients;
import io.pharos.broker.frontend.bridge.TraceWriter;
import io.pharos.broker.frontend.message.TopicTraits;
import io.pharos.broker.state.access.AccessFeature;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.extension.GrpcCall;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.access.ForwardRequest;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import io.pharos.protocol.internal.grpc.ReconnectGrpcClients;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pop.PushPop;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.remoting.internal.PortGuard;
import io.pharos.server.AccessSetup;
import io.pharos.server.RemotingSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.access.Plane;
import io.pharos.server.config.ServerKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects front ends other than remoting to a broker. Thread-safe. */
public final class FrontEndFeature implements Feature, BrokerCore {
    private static final Command NO_REQUEST = Command.request(0, 0, ExtFields.EMPTY, Command.NO_BODY);

    private final Supplier<BrokerConfig> config;
    private final Topics topics;
    private final Groups groups;
    private final ServerMetrics metrics;
    private final Scheduler timer;
    private final Clock clock;
    private final MemoryBudget memory;
    private final AccessFeature rights;
    private final Forwarding forwarding;
    private final @Nullable Supplier<Credential> peerCredential;
    private final TraceWriter traces;
    private final EnteringClients entering;
    private final Clients clients;
    private final ClusterClient cluster;
    private final CompletableFuture<RemotingServer> server;
    private final @Nullable Gate clientGate;
    private final NameServers nameServers;
    private final ExtensionPoint<BatchQuota> batchQuota = new ExtensionPoint<>(BatchQuota.class);
    private final ExtensionPoint<ConnectionLimit> connectionLimit = new ExtensionPoint<>(ConnectionLimit.class);
    private volatile int grpcPort;
    private volatile CompletableFuture<?> grpcServing = CompletableFuture.completedFuture(null);
    private volatile Runnable stopGrpc = () -> {};
    private volatile int httpPort;
    private volatile Runnable stopHttp = () -> {};

    /** {@code server} completes before any front end starts. */
    public FrontEndFeature(
            FeatureContext context,
            Topics topics,
            Groups groups,
            Clients clients,
            NameServers nameServers,
            AccessSetup access,
            AccessFeature rights,
            CompletableFuture<RemotingServer> server,
            ServerMetrics metrics,
            TraceWriter traces) {
        this.traces = traces;
        config = context.config();
        timer = context.timer();
        clock = context.clock();
        entering = new EnteringClients(clock);
        memory = context.memory();
        this.topics = topics;
        this.groups = groups;
        this.rights = rights;
        peerCredential = access.peerCredential();
        this.clients = clients;
        this.nameServers = nameServers;
        this.server = server;
        this.metrics = metrics;
        clientGate = access.rules().gate(new RequestSpec<>(0, "call", GrpcCall.ROUTE::decode), Plane.CLIENT);

        cluster = new ClusterClient(
                RemotingSetup.ofClient(config.get()), nameServers::forLookups, access.peerCredential(), clock, timer);
        forwarding = new Forwarding(cluster, rights.control().isEnabled(), access.peerCredential() != null, clock);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.wayBack(WayBack.ends("The gRPC API", "Its clients need Apache RocketMQ's proxy.")
                .statedIf(() -> config.get().get(BrokerKeys.GRPC_SERVER_PORT) >= 0));
        broker.wayBack(WayBack.ends(
                        "The HTTP API and its receipts",
                        "There is none, so its clients fail for this group. Their groups and offsets stay.")
                .statedIf(() -> config.get().get(BrokerKeys.HTTP_SERVER_PORT) >= 0));
        broker.requests(replica(ForwardRequest.SPEC, Action.UPDATE), replica(ForwardBatch.SPEC, Action.UPDATE))
                .onEventLoop(
                        ForwardBatch.SPEC,
                        (batch, exchange) -> forwarding.serve(
                                batch, exchange, broker.dispatcher().get()))
                .onEventLoop(
                        ForwardRequest.SPEC,
                        (request, exchange) -> forwarding.serve(
                                request, exchange, broker.dispatcher().get()));
        broker.requests(query(GetGrpcEndpoint.SPEC).sentBy(Authorization.Audience.ANYBODY))
                .onEventLoop(
                        GetGrpcEndpoint.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(describe(request.topic()))));
        for (RequestDescriptor<GrpcCall> call : List.of(
                query(GrpcCall.ROUTE).or(Action.PUB, Action.SUB),
                client(GrpcCall.PRODUCER, Action.PUB),
                client(GrpcCall.CONSUMER, Action.SUB))) {
            broker.requests(call.on(FrontEndFeature::resources).onAnyReplica())
                    .onEventLoop(call.spec(), Handler.answering((request, exchange) -> Reply.OK));
        }
        broker.requests(
                        query(ListGrpcClients.SPEC),
                        operator(ReconnectGrpcClients.SPEC, Action.UPDATE).onAnyReplica())
                .on(
                        broker.pool(Pool.ADMIN),
                        ListGrpcClients.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(grpcClients().encode())))
                .on(broker.pool(Pool.ADMIN), ReconnectGrpcClients.SPEC, Handler.answering((request, exchange) -> {
                    entering.reconnect(request.endpoint());
                    return Reply.OK;
                }));
        broker.extensionPoint(batchQuota);
        broker.extensionPoint(connectionLimit);
        broker.onStop(StopStage.DISCONNECT, report -> {
            stopHttp.run();
            stopGrpc.run();
            cluster.close();
        });
    }

    private ExtFields describe(String topic) {
        ExtFields endpoint = grpcEndpoint(topic).toExt();
        TopicConfig known = topic(topic);
        return known == null ? endpoint : TopicTraits.of(known).addWindowTo(endpoint);
    }

    private ListGrpcClients.Answer grpcClients() {
        List<String> endpoints = advertisedEndpoints();
        return new ListGrpcClients.Answer(
                endpoints,
                entering.list(),
                endpoints.isEmpty() ? List.of() : entering.pinned().list(endpoints.get(0)));
    }

    private List<String> advertisedEndpoints() {
        GetGrpcEndpoint.Answer own = grpcEndpoint("");
        return own.port() == 0
                ? List.of()
                : Stream.concat(
                                Stream.of(own.host() + ":" + own.port()),
                                Networks.addresses(own.networks()).values().stream())
                        .toList();
    }

    /** The request as a broker decodes it, without the fields that it has no place for. */
    private static Request decoded(Request request) {
        return switch (request) {
            case PushPop push -> decoded(push.pop());
            case KeyedSend keyed -> keyed.send();
            case NamedPop named -> named.pop();
            case RenewLease renewal -> renewal.change();
            default -> request;
        };
    }

    private static List<Resource> resources(GrpcCall call) {
        return Stream.concat(
                        Stream.ofNullable(call.group()).map(Resource::group),
                        call.topics().stream().map(Resource::topic))
                .toList();
    }

    @Override
    public CompletionStage<Reply> dispatch(VerifiedConnection client, Request request, Language language) {
        return request instanceof KeyedSend
                        || request instanceof NamedPop
                        || request instanceof PushPop
                        || request instanceof RenewLease
                        || Networks.hasFields(request)
                ? server.join()
                        .serve(client, Command.request(request.spec().code(), 0, request.toExt(), request.body()))
                : server.join().serve(client, request, language);
    }

    @Override
    public void authenticate(VerifiedConnection client) {
        if (clientGate != null) {
            String unused = clientGate.check(client, NO_REQUEST);
        }
        rights.control().authenticate(client, NO_REQUEST);
    }

    @Override
    public CompletableFuture<Command> forward(
            VerifiedConnection client, String address, Request request, Duration timeout) {
        rights.checkForwarded(client, decoded(Networks.withoutFields(request)));
        return forwarding.call(client, address, request, timeout);
    }

    @Override
    public CompletableFuture<List<Optional<Reply>>> forward(
            VerifiedConnection client, String address, List<Call> calls, Duration timeout) {
        calls.forEach(call -> rights.checkForwarded(client, decoded(Networks.withoutFields(call.request()))));
        // The other broker probably has the same limit.
        return forwarding.call(client, address, calls, config().get(ServerKeys.FRAME_LIMIT) / 2, timeout);
    }

    @Override
    public boolean mayPublish(VerifiedConnection client, String topic) {
        return rights.control().guard().allows(client, Action.PUB, Resource.topic(topic));
    }

    @Override
    public @Nullable Credential serverCredential() {
        return peerCredential == null || !rights.control().isEnabled() ? null : peerCredential.get();
    }

    @Override
    public List<Credential> credentials(String accessKey) {
        return rights.control().secretsOf(accessKey);
    }

    @Override
    public void closed(Connection client) {
        clients.closed(client);
    }

    @Override
    public BrokerConfig config() {
        return config.get();
    }

    @Override
    public @Nullable TopicConfig topic(String name) {
        return topics.find(name);
    }

    @Override
    public @Nullable GroupConfig group(String name) {
        return LaneInheritance.settingsOf(name, groups::find);
    }

    @Override
    public ClusterClient cluster() {
        return cluster;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public BatchQuota batchQuota() {
        return batchQuota.orElse((user, topic, messages, bytes, isHere) -> {});
    }

    @Override
    public ConnectionLimit connectionLimit() {
        return connectionLimit.orElse((user, connection) -> {});
    }

    @Override
    public TraceWriter traces() {
        return traces;
    }

    @Override
    public EnteringClients enteringClients() {
        return entering;
    }

    @Override
    public PortGuard portGuard() {
        return server.join().portGuard();
    }

    @Override
    public ServerMetrics metrics() {
        return metrics;
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public Scheduler timer() {
        return timer;
    }

    @Override
    public void serveGrpc(int port, CompletableFuture<?> serving, Runnable stop) {
        grpcPort = port;
        grpcServing = serving;
        stopGrpc = stop;
    }

    @Override
    public void serveHttp(int port, Runnable stop) {
        httpPort = port;
        stopHttp = stop;
    }

    @Override
    public int httpPort() {
        return httpPort;
    }

    /** Whether gRPC clients would wait in the accept queue. */
    public boolean isGrpcStarting() {
        return !grpcServing.isDone();
    }

    @Override
    public CompletableFuture<?> whenUsable() {
        // The registrar rejects the task if the broker has been stopped meanwhile.
        return grpcServing
                .thenCompose(serving -> {
                    var first = nameServers.announcedAtStartup();
                    return rights.whenUsersApply()
                            .thenCompose(decided -> decided ? nameServers.announcedAtStartup() : first);
                })
                .handle((done, stopped) -> true);
    }

    @Override
    public GetGrpcEndpoint.Answer grpcEndpoint(String topic) {
        TopicConfig known = topic(topic);
        String host = config().get(BrokerKeys.GRPC_ADVERTISED_HOST);
        int port = config().whole(BrokerKeys.GRPC_ADVERTISED_PORT);
        return new GetGrpcEndpoint.Answer(
                host.isBlank() ? config().get(BrokerKeys.BROKER_IP1) : host,
                port == 0 || grpcPort == 0 ? grpcPort : port,
                known == null ? "" : known.attributes().getOrDefault("message.type", ""),
                config().get(BrokerKeys.GRPC_ADVERTISED_ADDRESSES));
    }
}
