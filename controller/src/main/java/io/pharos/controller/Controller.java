package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ChangeController;
import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.controller.KnowsGroup;
import io.pharos.protocol.internal.controller.RemoveReplicas;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ResetController;
import io.pharos.protocol.internal.controller.VoterRequest;
import io.pharos.protocol.internal.mirror.PromoteRegion;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.remoting.BindFailed;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.AccessSetup;
import io.pharos.server.RemotingSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Plane;
import io.pharos.server.access.Planes;
import io.pharos.server.access.Who;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.OperatorCheck.Target;
import io.pharos.server.peer.PeerHosts;
import io.pharos.server.peer.Peers;
import io.pharos.server.peer.RemotingPeers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running controller: its port for brokers and tools, its Ratis node and the {@link Elector}. Thread-safe. */
public final class Controller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration FORMING_PERIOD = Duration.ofMillis(200);
    private static final Duration KNOWN_PERIOD = Duration.ofMillis(500);
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(10);
    private static final Planes PLANES = new Planes(Map.of(
            Plane.CLIENT, Set.of(GetControllerMetadata.SPEC, GetSyncStateData.SPEC),
            Plane.BROKER, Set.of(ReplicaHeartbeat.SPEC, VoterRequest.SPEC, KnowsGroup.SPEC),
            Plane.OPERATOR,
                    Set.of(
                            ElectMaster.SPEC,
                            RemoveReplicas.SPEC,
                            ChangeController.SPEC,
                            ResetController.SPEC,
                            PromoteRegion.SPEC)));

    private final CurrentControllers membership;
    private final AddressList allowed;
    private final ControllerState state = new ControllerState();
    private final EventLoop loop = new EventLoop("controller");
    private final EventLoop forming = new EventLoop("controller-formation");
    private final WorkerPool lookups = new WorkerPool("controller-voters", 1, 16);
    private final WorkerPool changes = new WorkerPool("controller-roster", 1, 4);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(changes, lookups, loop));
    private final RemotingClient client;
    private final Formation formation;
    private final KnownBrokerGroups known;
    private final Elector elector;
    private volatile long term = -1;
    private volatile boolean closed;

    /**
     * Opens the controller's port. The Raft group forms in the background.
     *
     * @param directory of its state, unless the settings name another
     * @throws IOException if a port or the directory cannot be used
     */
    public Controller(Settings config, Path directory, ServerMetrics metrics, OperatorCheck operators, Clock clock)
            throws IOException {
        Voters voters = Voters.of(config);
        allowed = AddressList.parse(config.get(ControllerKeys.PEER_ALLOW));

        try {
            Path root = config.get(ControllerKeys.STORE_PATH).isEmpty()
                    ? directory
                    : config.place(ControllerKeys.STORE_PATH);
            Files.createDirectories(root);
            membership = new CurrentControllers(voters, root.resolve("roster"));
            String bind = config.get(ServerKeys.BIND_ADDRESS);
            checkPort(bind, voters.raftPort());
            AccessSetup access = AccessSetup.of(config, PLANES, clock, forming, SecretKeys.admitsOnlyServers(config));
            client = new RemotingClient("controller", RemotingSetup.ofClient(config), clock, loop);
            opened.push(client);
            Peers peers = new RemotingPeers(client, access.peerCredential());
            known = new KnownBrokerGroups(directory.resolveSibling("known-groups"), state, membership::voters, peers);
            elector = new Elector(new RaftStore(), known, this::execute, clock, this::refusesConnections);
            PeerFilter filter = new PeerFilter(
                    membership::voters, allowed, new LogLimiter(clock, "refused Raft calls", CHECK_PERIOD, 1));
            var tls = RaftTls.of(config, clock, new LogLimiter(clock, "refused Raft certificates", CHECK_PERIOD, 1));
            Path raft = root.resolve("ratis");
            formation = new Formation(
                    membership,
                    raft,
                    peers,
                    how -> new RaftNode(
                            membership,
                            how,
                            raft,
                            bind,
                            new RatisStateMachine(state, membership::adopt, () -> execute(this::tick)),
                            filter,
                            tls),
                    clock);
            opened.push(listen(config, access, operators, clock));
        } catch (IOException | RuntimeException failure) {
            forming.close();
            closeOpened();
            throw failure;
        }
        loop.every(Elector.TICK, this::tick);
        forming.execute(this::form);
        forming.every(KNOWN_PERIOD, known::update);
        metrics.gauge("pharos_controller_leader", "1 if this controller is the leader.", () -> term < 0 ? 0 : 1);
        metrics.gauge(
                "pharos_controller_healthy",
                "1 if it is a voter, knows a leader and agrees with its peers.",
                () -> leader() != null && formation.problem() == null ? 1 : 0);
        ControllerMetrics.register(metrics, state);
    }

    private static void checkPort(String bind, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(bind, port));
        } catch (IOException failure) {
            throw new BindFailed(
                    bind, port, new BindFailed.Setting("bindAddress", "controllerRaftPortOffset", ""), failure);
        }
    }

    private RemotingServer listen(Settings config, AccessSetup access, OperatorCheck operators, Clock clock)
            throws IOException {
        RequestTable table = RequestTable.builder()
                .on(loop, ReplicaHeartbeat.SPEC, this::heartbeat)
                .beyondRates(ReplicaHeartbeat.SPEC)
                .on(
                        loop,
                        ElectMaster.SPEC,
                        operators.before(loop, request -> Target.ofBroker(request.brokerName()), this::elect))
                .on(
                        loop,
                        RemoveReplicas.SPEC,
                        operators.before(loop, request -> Target.ofBroker(request.brokerName()), this::remove))
                .on(
                        loop,
                        PromoteRegion.SPEC,
                        operators.before(loop, request -> Target.ofBroker(request.brokerName()), this::promote))
                .on(
                        loop,
                        GetSyncStateData.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(GetSyncStateData.encode(elector.describe(request)))))
                .onEventLoop(GetControllerMetadata.SPEC, Handler.answering((request, exchange) -> metadata()))
                .on(lookups, VoterRequest.SPEC, this::voter)
                .on(
                        changes,
                        ChangeController.SPEC,
                        operators.before(changes, request -> Target.EVERYTHING, Handler.answering(this::change)))
                .on(
                        forming,
                        ResetController.SPEC,
                        operators.before(forming, request -> Target.EVERYTHING, Handler.answering(this::reset)))
                .on(lookups, KnowsGroup.SPEC, Handler.answering((request, exchange) -> known.respond(request)))
                .behind(access.rules()::gate)
                .build();
        RemotingServerConfig shared = RemotingSetup.of(config);
        RemotingServerConfig own = RemotingServerConfig.builder()
                .bindAddress(shared.bindAddress())
                .listenPort(membership.configured().port())
                .eventLoopThreads(1)
                .frameLimit(1 << 20)
                .proxies(shared.proxies())
                .tls(shared.tls())
                .build();
        try {
            return RemotingServer.builder(own, table, clock, loop)
                    .name("controller")
                    .listener((connection, cause) -> execute(() -> elector.connectionClosed(connection.id())))
                    .start();
        } catch (BindFailed taken) {
            throw new BindFailed(
                    shared.bindAddress(),
                    membership.configured().port(),
                    new BindFailed.Setting("bindAddress", "port in controllerDLegerPeers", ""),
                    taken.getCause());
        }
    }

    /** Each response names all voters, so that a broker needs only one address. */
    private CompletionStage<Reply> heartbeat(ReplicaHeartbeat request, Exchange exchange) {
        ControllerList roster = membership.roster();
        ExtFields peers = ExtFields.builder()
                .put("peers", membership.votersOf(roster).peers())
                .put(ControllerList.VERSION_KEY, roster.version())
                .build();
        return CompletableFuture.completedFuture(request)
                .thenCompose(
                        same -> elector.heartbeat(same, exchange.connection().id()))
                .thenApply(response -> Reply.ok(peers, response.encode()))
                .exceptionally(failure -> {
                    if (failure.getCause() instanceof RequestFailed refusal
                            && refusal.code() == ReplicaHeartbeat.NOT_LEADER) {
                        return new Reply(refusal.code(), refusal.remark(), peers, Command.NO_BODY);
                    }
                    throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
                });
    }

    private void form() {
        if (!closed) {
            formation.stepIfDue();
            if (!closed) {
                forming.schedule(FORMING_PERIOD, this::form);
            }
        }
    }

    private void execute(Runnable task) {
        var unused = loop.submit(() -> {
            task.run();
            return true;
        });
    }

    private void tick() {
        RaftNode node = formation.node();
        long leading = node == null || closed ? -1 : node.leadingTerm();
        if (leading != term) {
            LOG.info(
                    "controller leadership changed id=[{}] leader=[{}]",
                    membership.configured().self(),
                    leading >= 0);
            term = leading;
            elector.lead(leading >= 0);
        }
        elector.tick();
    }

    /** A broker that is alive responds to any request, and one that is frozen lets it time out. */
    private CompletableFuture<Boolean> refusesConnections(String address) {
        return client.call(address, new GetControllerMetadata(), PROBE_TIMEOUT)
                .handle((response, failure) -> failure instanceof IOException && !closed);
    }

    /** False on the minority side of a partition, and during an election. */
    public boolean knowsLeader() {
        return leader() != null;
    }

    private @Nullable String leader() {
        RaftNode node = formation.node();
        return node == null ? null : node.leader();
    }

    private Reply metadata() {
        Voters voters = membership.voters();
        String leader = leader();
        String address = leader == null ? null : voters.addresses().get(leader);
        ExtFields fields =
                new GetControllerMetadata.Answer(voters.group(), leader, address, term >= 0, voters.peers()).toExt();
        ExtFields.Builder all = ExtFields.builder()
                .put(ResetController.LOG_STATE_KEY, formation.logState().name());
        Build.CURRENT.addTo(fields).forEach(all::put);
        return new Reply(ResponseCode.SUCCESS, formation.problem(), all.build(), Command.NO_BODY);
    }

    private Reply reset(ResetController request, Exchange exchange) {
        if (knowsLeader()) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "the controllers have a leader, and need no reset");
        }
        String before = formation.logState().name();
        try {
            formation.reset(known::clearState);
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the controller was not reset: " + failure + "; check its disk");
        }
        Audit.changed("controller reset", membership.configured().self(), Who.of(exchange), before, "empty");
        return Reply.OK;
    }

    private CompletionStage<Reply> elect(ElectMaster request, Exchange exchange) {
        BrokerGroupState before = state.find(request.brokerName());
        Who caller = Who.of(exchange);
        return elector.elect(request).thenApply(group -> {
            Audit.changed(
                    request.force() ? "master elected by force" : "master elected",
                    group.name(),
                    caller,
                    Long.toString(before == null ? 0 : before.masterId()),
                    Long.toString(group.masterId()));
            return ElectMaster.reply(group);
        });
    }

    private CompletionStage<Reply> promote(PromoteRegion request, Exchange exchange) {
        BrokerGroupState before = state.find(request.brokerName());
        Who caller = Who.of(exchange);
        return elector.promote(request).thenApply(group -> {
            Audit.changed(
                    "region promoted",
                    group.name(),
                    caller,
                    "epoch " + (before == null ? 0 : before.masterEpoch()),
                    "epoch " + group.masterEpoch());
            return ElectMaster.reply(group);
        });
    }

    private CompletionStage<Reply> remove(RemoveReplicas request, Exchange exchange) {
        Who caller = Who.of(exchange);
        return elector.remove(request).thenApply(done -> {
            Audit.changed(
                    "replicas removed",
                    request.brokerName(),
                    caller,
                    request.ids().isEmpty() ? "all" : request.ids().toString(),
                    "nothing");
            return Reply.OK;
        });
    }

    private Reply change(ChangeController request, Exchange exchange) {
        RaftNode node = formation.node();
        if (node == null || term < 0) {
            throw new RequestFailed(ReplicaHeartbeat.NOT_LEADER, "this controller is not the leader");
        }
        Voters before = membership.voters();
        new RosterChanges(membership, node).apply(request);
        if (!before.equals(membership.voters())) {
            Audit.changed(
                    "controllers changed",
                    request.id(),
                    Who.of(exchange),
                    before.peers(),
                    membership.voters().peers());
        }
        return Reply.OK;
    }

    private CompletionStage<Reply> voter(VoterRequest request, Exchange exchange) {
        if (request.operation() == VoterRequest.Operation.STATUS
                && membership.roster().version() > 0) {
            // This is how a removed controller learns of its removal.
            return CompletableFuture.completedFuture(Reply.ok(formation.status().encode()));
        }
        Voters voters = membership.voters();
        String address = voters.addresses().get(request.voter());
        if (address == null
                || !(exchange.connection().comesFrom(allowed)
                        || exchange.connection().comesFrom(PeerHosts.of(List.of(address))))) {
            throw new RequestFailed(
                    ResponseCode.NO_PERMISSION,
                    "the peer lists disagree: " + voters.self() + " has no " + Quoted.bounded(request.voter()) + " at "
                            + Quoted.bounded(exchange.connection().host())
                            + "; give all the same controllerDLegerPeers, add a new one with 'pharos controller add',"
                            + " or behind NAT add that address to controllerPeerAllow");
        }
        if (request.operation() == VoterRequest.Operation.STATUS) {
            return CompletableFuture.completedFuture(Reply.ok(formation.status().encode()));
        }
        RaftNode node = formation.node();
        if (node == null || term < 0 || request.voter().equals(voters.self())) {
            throw new RequestFailed(ReplicaHeartbeat.NOT_LEADER, "this controller is not the leader");
        }
        return node.changeVoter(request.voter(), request.operation() == VoterRequest.Operation.ADD)
                .handle((done, failure) ->
                        failure == null ? Reply.OK : Reply.failed(ResponseCode.SYSTEM_ERROR, failure.toString()));
    }

    private final class RaftStore implements GroupStore {
        @Override
        public @Nullable BrokerGroupState find(String name) {
            return state.find(name);
        }

        @Override
        public Collection<BrokerGroupState> all() {
            return state.all();
        }

        @Override
        public CompletableFuture<Void> propose(BrokerGroupState next) {
            RaftNode node = formation.node();
            return node == null
                    ? CompletableFuture.failedFuture(new IOException("the controller's Raft log has failed"))
                    : node.propose(next);
        }
    }

    @Override
    public void close() {
        closed = true;
        client.close();
        forming.close();
        known.update();
        RaftNode node = formation.node();
        if (node != null) {
            opened.push(node);
        }
        closeOpened();
    }

    private void closeOpened() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception failure) {
                LOG.warn("controller not closed cleanly", failure);
            }
        }
    }
}
